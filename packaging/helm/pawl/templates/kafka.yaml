{{- if .Values.kafka.enabled }}
{{- $mapping := toYaml .Values.kafka.mapping }}
{{- /* The annotation restarts the pods when the mapping changes. */}}
{{- $checksum := dict "podAnnotations" (dict "checksum/mapping" (sha256sum $mapping)) }}
{{- $kafka := merge $checksum .Values.kafka }}
{{- $this := list . "kafka" $kafka }}
{{- $env := dict "PAWL_CONNECTION" "/etc/pawl/secrets/credential.pawl" -}}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
data:
  mapping.yaml: {{ quote $mapping }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  replicas: {{ .Values.kafka.replicas }}
  selector:
    matchLabels: {{- include "pawl.selector" $this | nindent 6 }}
  template:
    {{- include "pawl.pod" $this | nindent 4 }}
      containers:
        - name: kafka
          {{- include "pawl.container" (append $this $env) | nindent 10 }}
          command: [pawl, kafka, /etc/pawl/kafka/mapping.yaml]
          ports:
            - { name: http, containerPort: 4783 }
          {{- include "pawl.probes" (list "HTTP" "/readyz") | nindent 10 }}
          volumeMounts:
            - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
            - { name: mapping, mountPath: /etc/pawl/kafka, readOnly: true }
            {{- if $kafka.secrets }}
            - { name: files, mountPath: /etc/pawl/files, readOnly: true }
            {{- end }}
      volumes:
        - {{ include "pawl.secrets" (append $this list) | indent 10 | trim }}
        - name: mapping
          configMap: { name: {{ include "pawl.name" . }}-kafka }
        {{- with $kafka.secrets }}
        - name: files
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
---
{{ include "pawl.readerService" (list . "kafka" 4783) }}
{{- end }}
