# All values, and the namespace of an umbrella chart.
enabled: true
global: {imageRegistry: registry.example.org, imagePullSecrets: [mirror]}
fullnameOverride: ek
image: {registry: other.example.org, repository: evenkeel, digest: "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}
imagePullSecrets: [{name: registry}]
replicaCount: 2
namespaceOverride: kafka
commonLabels: {team: streaming}
configKind: Secret
config:
  clusters:
    - name: prod
      labels: {env: prod, cluster: eu}
      kafka: {brokers: [k1:9092]}
      zookeeper: {servers: [zk1:2181]}
      rebalance: {mode: auto, windows: [{cron: "0 1 * * *", duration: 4h, time_zone: Europe/Berlin}]}
  alerts:
    evaluate: true
    alertmanagers: [{url: "http://alertmanager:9093"}]
    labels: {team: streaming}
    annotations: {runbook_url: "https://wiki.example.org/{{ $labels.alertname }}", note: "it's ours:\n ask us\n"}
    overrides:
      KafkaLeadershipImbalanced: {enabled: false}
      KafkaBrokerDown: {severity: critical, for: 5m}
      KafkaBrokerUnreachable: {for: 90s, annotations: {note: "", action: Call us., description: "Down: {{ $labels.broker }}"}}
      KafkaGroupMembersMissing: {for: 1h30m}
      KafkaConsumerGroupLagging: {severity: critical, labels: {team: payments}, annotations: {note: late}}
      KafkaUnderReplicated: {for: 1d}
      EvenkeelAbsent: {for: 5m}
      ZooKeeperSlow: {threshold: 100, labels: {team: storage, component: disk}}
      KafkaUnderMinISR: {enabled: true, threshold: 0.5}
  web: {external_url: "https://evenkeel.example.org"}
web:
  enableLifecycle: true
  enableAdminAPI: true
  adminUsers: [ansible, ann]
  config: {secret: web, tls: true, users: true}
logFormat: json
extraArgs: [--no-web.systemd-socket, --web.enable-admin-api]
serviceAccount: {annotations: {eks.amazonaws.com/role-arn: "arn:aws:iam::123456789012:role/evenkeel"}}
service: {type: NodePort, annotations: {a: b}, labels: {c: d}}
ingress:
  enabled: true
  className: nginx
  annotations: {nginx.ingress.kubernetes.io/backend-protocol: HTTPS}
  hosts: [{host: evenkeel.example.org}, {host: kafka.example.org, paths: [{path: /evenkeel, pathType: Exact}]}]
  tls: [{secretName: evenkeel-tls, hosts: [evenkeel.example.org]}]
serviceMonitor: {enabled: true, namespace: monitoring, labels: {release: prometheus}, tlsConfig: {insecureSkipVerify: true}, relabelings: [{action: labeldrop, regex: pod}]}
podMonitor: {enabled: true, labels: {release: prometheus}, metricRelabelings: [{action: labeldrop, regex: pod}]}
prometheusRule: {enabled: true, namespace: monitoring, labels: {release: prometheus}}
networkPolicy:
  enabled: true
  from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
  to: [{ipBlock: {cidr: 192.0.2.0/24}}, {podSelector: {matchLabels: {app: kafka}}}]
deploymentAnnotations: {argocd.argoproj.io/sync-wave: "1"}
hostAliases: [{ip: 192.0.2.1, hostnames: [kafka1]}]
dnsPolicy: None
dnsConfig: {nameservers: [192.0.2.53]}
initContainers: [{name: wait, image: "busybox:1.37", command: ["true"]}]
extraContainers: [{name: proxy, image: "busybox:1.37", command: [sleep, "infinity"]}]
podAnnotations: {a: b}
podLabels: {c: d}
priorityClassName: system-cluster-critical
nodeSelector: {kubernetes.io/os: linux}
tolerations: [{key: dedicated, operator: Exists, effect: NoSchedule}]
affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app.kubernetes.io/name: evenkeel}}}}]}}
topologySpreadConstraints: [{maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app.kubernetes.io/name: evenkeel}}}]
extraEnv: [{name: GOMAXPROCS, value: "2"}]
extraEnvFrom: [{secretRef: {name: aws}}]
extraVolumes: [{name: krb5, configMap: {name: krb5}}]
extraVolumeMounts: [{name: krb5, mountPath: /etc/krb5, readOnly: true}]
extraManifests:
  - {apiVersion: v1, kind: ConfigMap, metadata: {name: krb5, namespace: "{{ .Release.Namespace }}"}, data: {krb5.conf: ""}}
  - |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: {{ include "evenkeel.fullname" . }}-more}
