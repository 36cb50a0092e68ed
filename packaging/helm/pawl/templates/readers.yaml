{{- /* The readers that keep their cursor on a volume. A StatefulSet never runs two at once. */}}
{{- $stats := dict "name" "stats" "port" 4781 "keys" (list "stats.key")
  "env" (dict "PAWL_STATS_KEY" "/etc/pawl/secrets/stats.key") }}
{{- $traces := dict "name" "traces" "port" 4782 "keys" list
  "env" (dict "OTEL_EXPORTER_OTLP_ENDPOINT" .Values.traces.endpoint) }}
{{- range list $stats $traces }}
{{- $values := get $.Values .name }}
{{- if $values.enabled }}
{{- $this := list $ .name $values }}
{{- $env := set .env "PAWL_CONNECTION" "/etc/pawl/secrets/credential.pawl" }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  replicas: 1
  serviceName: {{ include "pawl.name" $ }}-{{ .name }}
  podManagementPolicy: Parallel # an upgrade also replaces a pod that is not ready
  selector:
    matchLabels: {{- include "pawl.selector" $this | nindent 6 }}
  template:
    {{- include "pawl.pod" $this | nindent 4 }}
      containers:
        - name: {{ .name }}
          {{- include "pawl.container" (append $this $env) | nindent 10 }}
          command: [pawl, {{ .name }}]
          ports:
            - { name: http, containerPort: {{ .port }} }
          {{- include "pawl.probes" (list "HTTP" "/readyz") | nindent 10 }}
          {{- include "pawl.mounts" $this | nindent 10 }}
            - { name: data, mountPath: /var/lib/pawl }
            - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
      {{- include "pawl.volumes" $this | nindent 6 }}
        - {{ include "pawl.secrets" (append $this .keys) | indent 10 | trim }}
  volumeClaimTemplates:
    - {{ include "pawl.claim" $this | indent 6 | trim }}
---
{{ include "pawl.readerService" (list $ .name .port) }}
{{- end }}
{{- end }}
