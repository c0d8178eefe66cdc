{{- /* `helm test` checks the clusters of each Deployment, from the network and with the logins of evenkeel. */ -}}
{{- $root := . }}
{{- range include "evenkeel.workloads" . | fromJsonArray }}
{{- if eq (int .shard) 0 }}
---
apiVersion: v1
kind: Pod
metadata:
  name: {{ printf "%s-test" .config | quote }}
  namespace: {{ include "evenkeel.namespace" $root | quote }}
  labels: {{ merge (include "evenkeel.labels" $root | fromYaml) (default dict $root.Values.podLabels) | toYaml | nindent 4 }}
  annotations:
    {{- with $root.Values.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  restartPolicy: Never
  {{- include "evenkeel.podFields" $root | nindent 2 }}
  containers:
    - name: check
      args: [check]
      {{- include "evenkeel.containerFields" (dict "root" $root "isTest" true) | nindent 6 }}
      volumeMounts: {{ include "evenkeel.mounts" $root | nindent 8 }}
  volumes: {{ include "evenkeel.volumes" (dict "root" $root "workload" . "isTest" true) | nindent 4 }}
{{- end }}
{{- end }}
