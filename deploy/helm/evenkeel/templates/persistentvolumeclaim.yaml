{{- if .Values.persistence.enabled }}
{{- $root := . }}
{{- range include "evenkeel.deployments" . | fromJsonArray }}
{{- if not .existingClaim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ .claim | quote }}
  namespace: {{ include "evenkeel.namespace" $root | quote }}
  labels:
    {{- include "evenkeel.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .part | quote }}
spec:
  accessModes: {{ toYaml $root.Values.persistence.accessModes | nindent 4 }}
  {{- with $root.Values.persistence.storageClass }}
  storageClassName: {{ . | quote }}
  {{- end }}
  resources:
    requests: {storage: {{ $root.Values.persistence.size | quote }}}
{{- end }}
{{- end }}
{{- end }}
