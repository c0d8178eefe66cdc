{{- /* With a single replica, it would only prevent nodes from being drained. */ -}}
{{- if and .Values.podDisruptionBudget.enabled (gt (int .Values.replicaCount) 1) }}
{{- $root := . }}
{{- range include "evenkeel.workloads" . | fromJsonArray }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .name | quote }}
  namespace: {{ include "evenkeel.namespace" $root | quote }}
  labels:
    {{- include "evenkeel.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .part | quote }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "evenkeel.workloadSelector" (dict "root" $root "workload" .) | nindent 6 }}
{{- end }}
{{- end }}
