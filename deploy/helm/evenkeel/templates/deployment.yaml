{{- $root := . }}
{{- $values := .Values }}
{{- range include "evenkeel.deployments" . | fromJsonArray }}
{{- $workload := . }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .name | quote }}
  namespace: {{ include "evenkeel.namespace" $root | quote }}
  labels:
    {{- include "evenkeel.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .part | quote }}
  {{- with $values.deploymentAnnotations }}
  annotations: {{ toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ .replicas }}
  revisionHistoryLimit: 3
  {{- if $values.persistence.enabled }}
  # Two pods cannot use the same state file.
  strategy: {type: Recreate}
  {{- else }}
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 1}}
  # The old pod keeps running until the new one has polled Kafka and taken over a pause of elections.
  # This leaves time for two failed polls.
  minReadySeconds: 60
  {{- end }}
  selector:
    matchLabels:
      {{- include "evenkeel.selector" $root | nindent 6 }}
      app.kubernetes.io/component: {{ .part | quote }}
      {{- toYaml .selector | nindent 6 }}
  template:
    metadata:
      labels:
        {{- with $values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- include "evenkeel.labels" $root | nindent 8 }}
        app.kubernetes.io/component: {{ .part | quote }}
        {{- merge (dict "evenkeel/service" .service) .selector | toYaml | nindent 8 }}
      annotations:
        {{- with $values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if $values.existingConfig.secret }}
        evenkeel/config: {{ $values.existingConfig.secret | quote }}
        {{- else }}
        # Replaces the pods if the configuration changes.
        checksum/config: {{ include "evenkeel.config" (dict "root" $root "workload" .) | sha256sum }}
        {{- end }}
    spec:
      {{- include "evenkeel.podFields" $root | nindent 6 }}
      terminationGracePeriodSeconds: {{ $values.terminationGracePeriodSeconds }}
      containers:
        - name: evenkeel
          {{- include "evenkeel.containerFields" (dict "root" $root "workload" .) | nindent 10 }}
          args: {{ include "evenkeel.args" (dict "root" $root "workload" .) | nindent 12 }}
          ports:
            - {name: http, containerPort: 9308, protocol: TCP}
          livenessProbe:
            {{- include "evenkeel.probe" $root | nindent 12 }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # Not /-/ready: it fails until every cluster has been reached. A pod that starts during
          # an outage must serve its metrics and status page, too.
          readinessProbe:
            {{- include "evenkeel.probe" $root | nindent 12 }}
            periodSeconds: 5
            timeoutSeconds: 3
          volumeMounts: {{ include "evenkeel.mounts" $root | nindent 12 }}
        {{- with $values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes: {{ include "evenkeel.volumes" (dict "root" $root "workload" .) | nindent 8 }}
      {{- with $values.affinity }}
      affinity: {{ toYaml . | nindent 8 }}
      {{- end }}
      {{- with $values.topologySpreadConstraints }}
      topologySpreadConstraints: {{ toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
