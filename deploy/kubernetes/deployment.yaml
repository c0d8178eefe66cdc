apiVersion: apps/v1
kind: Deployment
metadata:
  name: evenkeel
  labels: {app.kubernetes.io/name: evenkeel}
spec:
  replicas: 1
  revisionHistoryLimit: 3
  # Two pods cannot use the same state file.
  strategy: {type: Recreate}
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
        # Remove this on OpenShift, which chooses the group itself.
        fsGroup: 65532
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: evenkeel
          image: ghcr.io/evenkeel/evenkeel
          env:
            - {name: EVENKEEL_CONFIG, value: /etc/evenkeel/config/evenkeel.yml}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            # Links use the Service, unless evenkeel.yml sets web.external_url.
            - {name: EVENKEEL_WEB_EXTERNAL_URL, value: "http://evenkeel.$(POD_NAMESPACE).svc:9308"}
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
        - name: state
          persistentVolumeClaim: {claimName: evenkeel-state}
