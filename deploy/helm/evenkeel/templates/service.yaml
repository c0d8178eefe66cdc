{{- $root := . }}
{{- range include "evenkeel.workloads" . | fromJsonArray }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .name | quote }}
  namespace: {{ include "evenkeel.namespace" $root | quote }}
  labels:
    {{- with $root.Values.service.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "evenkeel.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .part | quote }}
  {{- with $root.Values.service.annotations }}
  annotations: {{ toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $root.Values.service.type }}
  selector: {{ include "evenkeel.workloadSelector" (dict "root" $root "workload" .) | nindent 4 }}
  ports:
    - {name: http, port: {{ $root.Values.service.port }}, targetPort: http, protocol: TCP}
{{- end }}
