{{- /* Checks the file store, reports its size, and deletes the files that nothing mentions. */}}
{{- if include "pawl.fileStore" . }}
{{- $values := include "pawl.withFiles" (list . .Values.files) | fromJson }}
{{- $this := list . "files" (merge $values (dict "credential" (dict "key" "stats.pawl"))) }}
{{- $env := dict
  "PAWL_CONNECTION" "/etc/pawl/secrets/credential.pawl"
  "PAWL_KEEP_FILES_LISTEN" "0.0.0.0:4789" -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  replicas: 1
  selector:
    matchLabels: {{- include "pawl.selector" $this | nindent 6 }}
  template:
    {{- include "pawl.pod" $this | nindent 4 }}
      containers:
        - name: files
          {{- include "pawl.container" (append $this $env) | nindent 10 }}
          command: [pawl-connect, keep-files]
          ports:
            - { name: http, containerPort: 4789 }
          {{- include "pawl.probes" (list "HTTP" "/readyz") | nindent 10 }}
          {{- include "pawl.mounts" $this | nindent 10 }}
            - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
      {{- include "pawl.volumes" $this | nindent 6 }}
        - {{ include "pawl.secrets" (append $this list) | indent 10 | trim }}
---
{{ include "pawl.readerService" (list . "files" 4789) }}
{{- end }}
