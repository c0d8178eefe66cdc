apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
---
apiVersion: v1
data:
  evenkeel.yml: |
    # What evenkeel watches; docs/configuration.md tells every key.
    clusters:
      - name: default
        kafka:
          brokers: [kafka:9092]
        # With a login; secret.example.yaml holds the password:
        #   sasl: {mechanism: SCRAM-SHA-512, username: evenkeel, password_file: /etc/evenkeel/secrets/kafka/password}
        # zookeeper:
        #   servers: [zookeeper:2181]
    state_file: /var/lib/evenkeel/state.json
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel-52bmgg8df2
  namespace: monitoring
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
spec:
  ports:
  - name: http
    port: 9308
    protocol: TCP
    targetPort: http
  selector:
    app.kubernetes.io/name: evenkeel
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel-state
  namespace: monitoring
spec:
  accessModes:
  - ReadWriteOnce
  resources:
    requests:
      storage: 1Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
spec:
  replicas: 1
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: evenkeel
  strategy:
    type: Recreate
  template:
    metadata:
      labels:
        app.kubernetes.io/name: evenkeel
    spec:
      automountServiceAccountToken: false
      containers:
      - env:
        - name: EVENKEEL_CONFIG
          value: /etc/evenkeel/config/evenkeel.yml
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: EVENKEEL_WEB_EXTERNAL_URL
          value: http://evenkeel.$(POD_NAMESPACE).svc:9308
        image: registry.example.org/evenkeel:0.12.0
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /-/healthy
            port: http
          periodSeconds: 10
          timeoutSeconds: 5
        name: evenkeel
        ports:
        - containerPort: 9308
          name: http
          protocol: TCP
        readinessProbe:
          httpGet:
            path: /-/healthy
            port: http
          periodSeconds: 5
          timeoutSeconds: 3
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
        - mountPath: /etc/evenkeel/config
          name: config
          readOnly: true
        - mountPath: /etc/evenkeel/secrets/kafka
          name: kafka
          readOnly: true
        - mountPath: /var/lib/evenkeel
          name: state
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: evenkeel
      volumes:
      - configMap:
          name: evenkeel-52bmgg8df2
        name: config
      - name: kafka
        secret:
          optional: true
          secretName: evenkeel-kafka
      - name: state
        persistentVolumeClaim:
          claimName: evenkeel-state
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/name: evenkeel
    app.kubernetes.io/part-of: evenkeel
  name: evenkeel
  namespace: monitoring
spec:
  ingress:
  - from:
    - namespaceSelector: {}
    ports:
    - port: http
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/name: evenkeel
  policyTypes:
  - Ingress
