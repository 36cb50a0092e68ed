{{- range $component, $service := include "pawl.services" . | fromJson }}
{{- $file := toYaml (get .values .file) }}
{{- /* The annotation restarts the pods when the file changes. */}}
{{- $checksum := dict (print "checksum/" .file) (sha256sum $file) }}
{{- $values := merge (dict "podAnnotations" $checksum) .values }}
{{- if has .program (list "hooks" "sql") }}
{{- $values = include "pawl.withFiles" (list $ $values) | fromJson }}
{{- end }}
{{- $this := list $ $component $values }}
{{- $env := merge .env (dict "PAWL_CONNECTION" "/etc/pawl/secrets/credential.pawl"
  .variable (printf "/etc/pawl/%s/%s.yaml" .program .file)) }}
{{- /* A Service routes requests to these, so they roll out as the gateway does. */}}
{{- $isRouted := has .program (list "hooks" "sso") }}
{{- if $isRouted }}
{{- $_ := set $env (printf "PAWL_%s_SHUTDOWN_DELAY" (upper .program)) "5s" }}
---
{{ include "pawl.disruptionBudget" $this }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
data:
  {{ .file }}.yaml: {{ quote $file }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  {{- if and $.Values.backup.paused (has .program (list "sql" "kafka")) }}
  replicas: 0 # a paused cluster would accept their starts
  {{- else if not $values.autoscaled }}
  replicas: {{ dig "replicas" 1 $values }}
  {{- end }}
  {{- if $isRouted }}
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  {{- end }}
  selector:
    matchLabels: {{- include "pawl.selector" $this | nindent 6 }}
  template:
    {{- include "pawl.pod" $this | nindent 4 }}
      {{- if $isRouted }}{{ include "pawl.spread" $this | nindent 6 }}{{ end }}
      containers:
        - name: {{ .program }}
          {{- include "pawl.container" (append $this $env) | nindent 10 }}
          command: {{ list "pawl" .program .verb | compact | toJson }}
          ports:
            - { name: http, containerPort: {{ .port }} }
            {{- with .public }}
            - { name: public, containerPort: {{ . }} }
            {{- end }}
          {{- include "pawl.probes" (list "HTTP" "/readyz") | nindent 10 }}
          {{- include "pawl.mounts" $this | nindent 10 }}
            - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
            - { name: config, mountPath: /etc/pawl/{{ .program }}, readOnly: true }
            {{- if $values.secrets }}
            - { name: files, mountPath: /etc/pawl/files, readOnly: true }
            {{- end }}
            {{- if $values.keySecret }}
            - { name: keys, mountPath: /etc/pawl/keys, readOnly: true }
            {{- end }}
      {{- include "pawl.volumes" $this | nindent 6 }}
        - {{ include "pawl.secrets" (append $this list) | indent 10 | trim }}
        - name: config
          configMap: { name: {{ include "pawl.name" $ }}-{{ $component }} }
        {{- range $name, $secret := dict "files" $values.secrets "keys" $values.keySecret }}
        {{- if $secret }}
        - name: {{ $name }}
          secret: { secretName: {{ quote $secret }}, defaultMode: 288 }
        {{- end }}
        {{- end }}
---
{{ include "pawl.readerService" (list $ $component .port) }}
    {{- with .public }}
    - { name: public, port: {{ . }}, targetPort: public, appProtocol: http }
    {{- end }}
{{- if ($values.ingress).enabled }}
---
{{ include "pawl.ingress" (list $ $component $values.ingress "http" "public"
  (dict "Prefix" (list "/"))) }}
{{- end }}
{{- end }}
