apiVersion: apps/v1
kind: Deployment
metadata:
  name: evenkeel
  labels: {app.kubernetes.io/name: evenkeel}
spec:
  replicas: 1
  revisionHistoryLimit: 3
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  # The old pod keeps running until the new one has polled Kafka and taken over a pause of elections.
  # This leaves time for two failed polls.
  minReadySeconds: 60
  selector:
    matchLabels: {app.kubernetes.io/name: evenkeel}
  template:
    metadata:
      labels: {app.kubernetes.io/name: evenkeel}
    spec:
      serviceAccountName: evenkeel
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: evenkeel
          image: ghcr.io/evenkeel/evenkeel
          env:
            - {name: EVENKEEL_CONFIG, value: /etc/evenkeel/config/evenkeel.yml}
            - {name: EVENKEEL_STATE_EPHEMERAL_DIR, value: /var/lib/evenkeel}
          ports:
            - {name: http, containerPort: 9308, protocol: TCP}
          livenessProbe:
            httpGet: {path: /-/healthy, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Not /-/ready: it fails until every cluster has been reached. A pod that starts during
          # an outage must serve its metrics and status page, too.
          readinessProbe:
            httpGet: {path: /-/healthy, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          # There is no CPU limit, because throttling delays polls.
          resources:
            requests: {cpu: 50m, memory: 96Mi}
            limits: {memory: 384Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/evenkeel/config, readOnly: true}
            - {name: kafka, mountPath: /etc/evenkeel/secrets/kafka, readOnly: true}
            - {name: state, mountPath: /var/lib/evenkeel}
      volumes:
        - name: config
          configMap: {name: evenkeel}
        - name: kafka
          secret: {secretName: evenkeel-kafka, optional: true}
        # The state is lost with the pod. The overlay ../kubernetes-persistent keeps it.
        - name: state
          emptyDir: {sizeLimit: 1Gi}
