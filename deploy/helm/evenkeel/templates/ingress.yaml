{{- if .Values.ingress.enabled }}
{{- $service := (include "evenkeel.workloads" . | fromJsonArray | first).name }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "evenkeel.fullname" . | quote }}
  namespace: {{ include "evenkeel.namespace" . | quote }}
  labels: {{ include "evenkeel.labels" . | nindent 4 }}
  {{- with .Values.ingress.annotations }}
  annotations: {{ toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with .Values.ingress.tls }}
  tls: {{ toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range .Values.ingress.hosts }}
    - host: {{ .host | quote }}
      http:
        paths:
          {{- range default (list (dict "path" "/")) (get . "paths") }}
          - path: {{ .path }}
            pathType: {{ default "Prefix" (get . "pathType") }}
            backend: {service: {name: {{ $service | quote }}, port: {name: http}}}
          {{- end }}
    {{- end }}
{{- end }}
