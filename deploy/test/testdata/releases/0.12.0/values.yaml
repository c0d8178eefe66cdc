# README.md has a table of these values, generated from the comments.

nameOverride: ""                # replaces evenkeel in the names of resources
fullnameOverride: ""            # replaces the names of resources
namespaceOverride: ""           # namespace of all resources; default: the namespace of the release
commonLabels: {}                # labels of all resources
global: {}                      # imageRegistry and imagePullSecrets, shared with other charts

image:
  registry: ""                  # if repository names none; global.imageRegistry takes precedence
  repository: ""                # required: the image that you have built, such as registry.example.org/evenkeel
  tag: ""                       # default: the tag in repository, or the version of the chart
  digest: ""                    # sha256:..., replaces the tag
  pullPolicy: IfNotPresent
imagePullSecrets: []            # [{name: ...}]

# evenkeel's [configuration file](../../../docs/configuration.md). Put no secrets here: mount
# them with secrets
config:
  clusters:
    - name: default
      kafka:
        brokers: [kafka:9092]
configKind: ConfigMap           # Secret keeps the configuration in a Secret
existingConfig:
  secret: ""                    # an existing Secret with the configuration file, replaces config except for config.alerts
  key: evenkeel.yml
secrets: []                     # [{name: ...}]: existing Secrets to mount at /etc/evenkeel/secrets/NAME

layout: one                     # perCluster creates a Deployment for each cluster
replicaCount: 1                 # instances that monitor the same clusters
shareState: ""                  # true or false: always be a member of the [Kafka group](../../../docs/reference/shared-state.md#without-zookeeper); default: true for several replicas without volumes
shards: 1                       # instances that [share](../../../docs/scaling.md) the groups and topics of large clusters
metrics:
  minimal: false                # export [only the series](../../../docs/scaling.md#export-fewer-series) for the alerts and three dashboards; the default for each cluster in config

web:
  enableLifecycle: false        # allow POST /-/reload and, with users, /-/rebalance/...
  enableAdminAPI: false         # allow [commands](../../../docs/reference/kubernetes.md#restart-script) such as maintenance and elect with --url; needs users in web.config
  adminUsers: []                # the users who may make changes; default: all, including the one that Prometheus scrapes with
  config:
    secret: ""                  # an existing Secret with a [web configuration](https://github.com/prometheus/exporter-toolkit/blob/master/docs/web-configuration.md)
    key: web.yml
    tls: ""                     # set it with secret: true if the file has tls_server_config, else false
    users: ""                   # set it with secret: true if the file has basic_auth_users or requires client certificates, else false
logLevel: info                  # debug, info, warn, error
logFormat: logfmt               # logfmt, json
extraArgs: []                   # more [flags](../../../docs/reference/configuration.md#flags)

persistence:
  enabled: true                 # give each replica a volume for its [state](#state)
  size: 1Gi
  storageClass: ""              # required if the Kubernetes cluster has no default StorageClass
  accessModes: [ReadWriteOnce]
  existingClaim: ""             # an existing PersistentVolumeClaim for the first replica; not with several shards or per-cluster Deployments

preflight:
  enabled: true                 # [try an upgrade](#upgrades) in a Job before any pod stops
  timeoutSeconds: 240           # how long the Job may wait for its image, Secrets and volume
  volume: ""                    # true or false: the Job tries to get a volume; default: if the new pod needs a new one, but never with Argo CD. Set false if you create PersistentVolumes manually

# The memory request fits about 8,000 partitions and 400 groups. There is no CPU limit, because throttling delays polls
resources:
  requests: {cpu: 50m, memory: 96Mi}
  limits: {memory: 384Mi}

serviceAccount:
  create: true
  name: ""                      # default: the name of the resources
  annotations: {}               # such as eks.amazonaws.com/role-arn for AWS_MSK_IAM

service:
  type: ClusterIP
  port: 9308
  annotations: {}
  labels: {}

# Links in alerts and dashboards use the first host, or else the Service, unless you set config.web.external_url.
# Set it if TLS ends at a load balancer: links start with http:// unless tls covers the host
ingress:
  enabled: false                # not with several shards or per-cluster Deployments
  className: ""
  annotations: {}
  hosts: []                     # [{host: evenkeel.example.org, paths: [{path: /, pathType: Prefix}]}]
  tls: []                       # [{secretName: ..., hosts: [...]}]

# For the Prometheus operator. All other fields of an endpoint are allowed, too, such as
# relabelings, basicAuth and tlsConfig, and so are [limits](#alerts)
serviceMonitor:
  enabled: false
  namespace: ""                 # default: the namespace of the release
  labels: {}                    # such as release: kube-prometheus-stack
  targetLabels: []              # labels of the Service that all series get; set them with service.labels
  interval: 15s                 # with a longer interval, some alerts may not fire
  scrapeTimeout: 10s
# Like serviceMonitor, for Prometheus servers that only select PodMonitors
podMonitor:
  enabled: false
  namespace: ""
  labels: {}
  podTargetLabels: []           # labels of the pods that all series get; set them with podLabels
  interval: 15s
  scrapeTimeout: 10s

# Alerts for the Prometheus operator. Change them in config.alerts.overrides
prometheusRule:
  enabled: false                # with several releases, enable it in one of them
  namespace: ""                 # default: the namespace of the release
  labels: {}                    # such as release: kube-prometheus-stack

# ConfigMaps for the sidecar of the Grafana chart
dashboards:
  enabled: false
  namespace: ""                 # default: the namespace of the release
  labels: {grafana_dashboard: "1"}
  annotations: {}

networkPolicy:
  enabled: false
  from: []                      # peers that may connect to evenkeel; default: all pods
  to: []                        # peers that evenkeel may connect to, besides DNS: all brokers and ZooKeeper servers; default: no restriction

podDisruptionBudget:
  enabled: true                 # only created with several replicas

deploymentAnnotations: {}
podAnnotations: {}
podLabels: {}
# On OpenShift, fsGroup is not set, because its security context constraints choose it
podSecurityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
priorityClassName: ""
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
terminationGracePeriodSeconds: 30
hostAliases: []                 # [{ip: ..., hostnames: [...]}], if the names of brokers do not resolve
dnsPolicy: ""
dnsConfig: {}

initContainers: []
extraContainers: []
extraEnv: []                    # [{name: ..., value: ...}], for references such as ${NAME} in config
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
extraManifests: []              # other resources, as objects or templates
