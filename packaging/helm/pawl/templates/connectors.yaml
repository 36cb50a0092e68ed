{{- $seen := list }}
{{- range .Values.connectors }}
{{- $component := include "pawl.connector" .namespace }}
{{- if has .namespace $seen }}
{{- fail (print "connectors lists the namespace " .namespace " twice; set replicas instead") }}
{{- end }}
{{- $seen = append $seen .namespace }}
{{- $values := include "pawl.withFiles" (list $ .) | fromJson }}
{{- with .resourceFile }}
{{- /* The annotation restarts the pods when the file changes. */}}
{{- $checksum := dict "checksum/resources" (toYaml . | sha256sum) }}
{{- $values = merge (dict "podAnnotations" $checksum) $values }}
{{- end }}
{{- $this := list $ $component $values }}
{{- $env := dict
  "PAWL_CONNECTION" "/etc/pawl/secrets/credential.pawl"
  "PAWL_CONNECT_LISTEN" "0.0.0.0:4787"
  "PAWL_CONNECT_NAMESPACE" .namespace
  "PAWL_CONNECT_TYPES" (.types | default (list "http" "openapi") | join ",") }}
{{- with .allow }}{{ $_ := set $env "PAWL_CONNECT_ALLOW" (join "," .) }}{{ end }}
{{- if .secrets }}{{ $_ := set $env "PAWL_CONNECT_SECRETS" "/etc/pawl/files" }}{{ end }}
{{- with .resourceFile }}
{{- $_ := set $env "PAWL_CONNECT_RESOURCES" "/etc/pawl/connect/resources.yaml" }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
data:
  resources.yaml: {{ toYaml . | quote }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  {{- if not .autoscaled }}
  replicas: {{ dig "replicas" 1 . }}
  {{- end }}
  selector:
    matchLabels: {{- include "pawl.selector" $this | nindent 6 }}
  template:
    {{- include "pawl.pod" $this | nindent 4 }}
      containers:
        - name: connector
          {{- include "pawl.container" (append $this $env) | nindent 10 }}
          command: [pawl, connect]
          ports:
            - { name: http, containerPort: 4787 }
          {{- include "pawl.probes" (list "HTTP" "/readyz") | nindent 10 }}
          {{- include "pawl.mounts" $this | nindent 10 }}
            - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
            {{- if .secrets }}
            - { name: files, mountPath: /etc/pawl/files, readOnly: true }
            {{- end }}
            {{- if .resourceFile }}
            - { name: resources, mountPath: /etc/pawl/connect, readOnly: true }
            {{- end }}
            {{- if .resourceSecrets }}
            - { name: resource-secrets, mountPath: /etc/pawl/resource-secrets, readOnly: true }
            {{- end }}
      {{- include "pawl.volumes" $this | nindent 6 }}
        - {{ include "pawl.secrets" (append $this list) | indent 10 | trim }}
        {{- if .resourceFile }}
        - name: resources
          configMap: { name: {{ include "pawl.name" $ }}-{{ $component }} }
        {{- end }}
        {{- with .resourceSecrets }}
        - name: resource-secrets
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
        {{- with .secrets }}
        - name: files
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
---
{{ include "pawl.readerService" (list $ $component 4787) }}
{{- end }}
