---
# Source: evenkeel/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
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
  maxUnavailable: 1
  selector:
    matchLabels: 
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
      app.kubernetes.io/component: "all"
      evenkeel/service: "evenkeel"

---
# Source: evenkeel/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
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
  annotations: 
    argocd.argoproj.io/sync-wave: "-1"
automountServiceAccountToken: false

---
# Source: evenkeel/templates/config.yaml
apiVersion: v1
kind: ConfigMap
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
data:
  evenkeel.yml: |
    alerts:
      labels:
        namespace: monitoring
    clusters:
    - kafka:
        brokers:
        - kafka:9092
      name: default
    state_file: /var/lib/evenkeel/state.json

---
# Source: evenkeel/templates/persistentvolumeclaim.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: "evenkeel-state"
  namespace: "monitoring"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    app.kubernetes.io/component: "all"
  # The volume has the history, which must outlive a rollback, a new layout and scaling down.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
spec: 
  accessModes: ["ReadWriteOnce"]
  resources:
    requests: {storage: "1Gi"}
---
# Source: evenkeel/templates/persistentvolumeclaim.yaml
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: "evenkeel-replica-1-state"
  namespace: "monitoring"
  labels:
    app.kubernetes.io/name: "evenkeel"
    app.kubernetes.io/instance: "evenkeel"
    app.kubernetes.io/version: "0.12.0"
    app.kubernetes.io/part-of: evenkeel
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: evenkeel-0.12.0
    app.kubernetes.io/component: "all"
  # The volume has the history, which must outlive a rollback, a new layout and scaling down.
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
spec: 
  accessModes: ["ReadWriteOnce"]
  resources:
    requests: {storage: "1Gi"}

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
    evenkeel/service: "evenkeel"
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
  # Two pods cannot use the same state file.
  strategy: {type: Recreate}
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
        # Replaces the pods if the configuration changes.
        checksum/config: bc692cfd9874bb3cf03332318ce409cf8b899132373823bedaea46eaa0f63003
    spec:
      serviceAccountName: "evenkeel"
      # evenkeel does not use the API of Kubernetes. The token for an IAM role is another volume.
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: 
        fsGroup: 65532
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
            - {name: EVENKEEL_WEB_EXTERNAL_URL, value: "http://evenkeel.monitoring.svc:9308"}
          resources: 
            limits:
              memory: 384Mi
            requests:
              cpu: 50m
              memory: 96Mi
          securityContext: 
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          args: 
            - --web.listen-address=:9308
            - --log.level=info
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
          configMap: {name: "evenkeel"}
        - name: state
          persistentVolumeClaim: {claimName: "evenkeel-state"}
---
# Source: evenkeel/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: "evenkeel-replica1"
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
  # Two pods cannot use the same state file.
  strategy: {type: Recreate}
  selector:
    matchLabels:
      app.kubernetes.io/name: "evenkeel"
      app.kubernetes.io/instance: "evenkeel"
      app.kubernetes.io/component: "all"
      evenkeel/replica: "1"
      evenkeel/service: evenkeel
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
        evenkeel/replica: "1"
        evenkeel/service: evenkeel
      annotations:
        # Replaces the pods if the configuration changes.
        checksum/config: bc692cfd9874bb3cf03332318ce409cf8b899132373823bedaea46eaa0f63003
    spec:
      serviceAccountName: "evenkeel"
      # evenkeel does not use the API of Kubernetes. The token for an IAM role is another volume.
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: 
        fsGroup: 65532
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
            - {name: EVENKEEL_WEB_EXTERNAL_URL, value: "http://evenkeel.monitoring.svc:9308"}
          resources: 
            limits:
              memory: 384Mi
            requests:
              cpu: 50m
              memory: 96Mi
          securityContext: 
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          args: 
            - --web.listen-address=:9308
            - --log.level=info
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
          configMap: {name: "evenkeel"}
        - name: state
          persistentVolumeClaim: {claimName: "evenkeel-replica-1-state"}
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
  serviceAccountName: "evenkeel"
  # evenkeel does not use the API of Kubernetes. The token for an IAM role is another volume.
  automountServiceAccountToken: false
  enableServiceLinks: false
  securityContext: 
    fsGroup: 65532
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
      resources: 
        limits:
          memory: 384Mi
        requests:
          cpu: 50m
          memory: 96Mi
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
      configMap: {name: "evenkeel"}
    - name: state
      emptyDir: {}

