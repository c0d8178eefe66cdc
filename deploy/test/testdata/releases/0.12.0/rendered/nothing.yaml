---
# Source: evenkeel/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: "evenkeel"
  namespace: "monitoring"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    app.kubernetes.io/component: "all"
spec:
  type: ClusterIP
  selector: 
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/component: "all"
    evenkeel/shard: "0"
  ports:
    - {name: http, port: 9308, targetPort: http, protocol: TCP}

---
# Source: evenkeel/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "evenkeel"
  namespace: "monitoring"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    app.kubernetes.io/component: "all"
spec:
  replicas: 1
  revisionHistoryLimit: 3
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  # The old pod keeps running until the new one has polled Kafka and taken over a pause of elections.
  # This leaves time for two failed polls.
  minReadySeconds: 60
  selector:
    matchLabels:
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
      app.kubernetes.io/component: "all"
      evenkeel/shard: "0"
  template:
    metadata:
      labels:
        app.kubernetes.io/name: "evenkeel"
        app.kubernetes.io/instance: "evenkeel"
        app.kubernetes.io/version: "0.12.0"
        app.kubernetes.io/part-of: evenkeel
        app.kubernetes.io/managed-by: Helm
        helm.sh/chart: evenkeel-0.12.0
        app.kubernetes.io/component: "all"
        evenkeel/service: evenkeel
        evenkeel/shard: "0"
      annotations:
        evenkeel/config: "my-evenkeel"
    spec:
      serviceAccountName: "default"
      # evenkeel does not use the API of Kubernetes. The token for an IAM role is another volume.
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: 
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      containers:
        - name: evenkeel
          image: "registry.example.org/evenkeel:0.12.0"
          imagePullPolicy: IfNotPresent
          env:
            - name: EVENKEEL_CONFIG
              value: /etc/evenkeel/config/evenkeel.yml
            - {name: EVENKEEL_STATE_EPHEMERAL_DIR, value: /var/lib/evenkeel}
            - {name: EVENKEEL_CONFIG_AUTO_RELOAD_INTERVAL, value: 30s}
            - {name: EVENKEEL_WEB_EXTERNAL_URL, value: "http://evenkeel.monitoring.svc:9308"}
          securityContext: 
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          args: 
            - --web.listen-address=:9308
            - --log.level=error
            - --log.format=logfmt
          ports:
            - {name: http, containerPort: 9308, protocol: TCP}
          livenessProbe:
            httpGet: {path: /-/healthy, port: http, scheme: HTTP}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Not /-/ready: it fails until every cluster has been reached. A pod that starts during
          # an outage must serve its metrics and status page, too.
          readinessProbe:
            httpGet: {path: /-/healthy, port: http, scheme: HTTP}
            periodSeconds: 5
            timeoutSeconds: 3
          volumeMounts: 
            - {name: config, mountPath: /etc/evenkeel/config, readOnly: true}
            - {name: state, mountPath: /var/lib/evenkeel}
      volumes: 
        - name: config
          secret: {secretName: "my-evenkeel"}
        - name: state
          emptyDir: {sizeLimit: "1Gi"}
---
# Source: evenkeel/templates/test.yaml
apiVersion: v1
kind: Pod
metadata:
  name: "evenkeel-test"
  namespace: "monitoring"
  labels: 
    app.kubernetes.io/instance: evenkeel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/version: 0.12.0
    helm.sh/chart: evenkeel-0.12.0
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded,hook-failed
    helm.sh/hook-output-log-policy: hook-succeeded,hook-failed
spec:
  restartPolicy: Never
  serviceAccountName: "default"
  # evenkeel does not use the API of Kubernetes. The token for an IAM role is another volume.
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext: 
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: check
      args: ["check","--url=http://evenkeel.monitoring.svc:9308"]
      image: "registry.example.org/evenkeel:0.12.0"
      imagePullPolicy: IfNotPresent
      env:
        - name: EVENKEEL_CONFIG
          value: /etc/evenkeel/config/evenkeel.yml
      securityContext: 
        allowPrivilegeEscalation: false
        capabilities:
          drop:
          - ALL
        readOnlyRootFilesystem: true
      volumeMounts: 
        - {name: config, mountPath: /etc/evenkeel/config, readOnly: true}
        - {name: state, mountPath: /var/lib/evenkeel}
  volumes: 
    - name: config
      secret: {secretName: "my-evenkeel"}
    - name: state
      emptyDir: {}

