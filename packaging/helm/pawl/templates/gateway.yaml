{{- $gateway := include "pawl.withFiles" (list . .Values.gateway) | fromJson }}
{{- $this := list . "gateway" $gateway }}
{{- $name := include "pawl.name" . }}
{{- $scheme := ternary "https" "http" (ne $gateway.tlsSecret "") }}
{{- $keys := list "gateway.pawl" "cookie.key" }}
{{- /* The shutdown delay lets Services and ingress controllers stop routing to the pod. */}}
{{- $env := dict
  "PAWL_CONNECTION" "/etc/pawl/secrets/gateway.pawl"
  "PAWL_GATEWAY_COOKIE_KEY" "/etc/pawl/secrets/cookie.key"
  "PAWL_GATEWAY_SHUTDOWN_DELAY" "5s" }}
{{- if $gateway.tlsSecret }}
{{- $_ := set $env "PAWL_GATEWAY_TLS_CERT" "/etc/pawl/tls/tls.crt" }}
{{- $_ := set $env "PAWL_GATEWAY_TLS_KEY" "/etc/pawl/tls/tls.key" }}
{{- else }}
{{- $_ := set $env "PAWL_GATEWAY_ALLOW_PLAIN_HTTP" "true" }}
{{- end }}
{{- if .Values.stats.enabled }}
{{- $keys = append $keys "stats.key" }}
{{- $_ := set $env "PAWL_GATEWAY_STATS" (print $name "-stats:4781") }}
{{- $_ := set $env "PAWL_GATEWAY_STATS_KEY" "/etc/pawl/secrets/stats.key" }}
{{- end }}
{{- if (.Values.sso).enabled }}
{{- $_ := set $env "PAWL_GATEWAY_SSO" (print $name "-sso:4784") }}
{{- $_ := set $env "PAWL_GATEWAY_SSO_KEY" "/etc/pawl/keys/sso.key" }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  replicas: {{ $gateway.replicas }}
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector:
    matchLabels: {{- include "pawl.selector" $this | nindent 6 }}
  template:
    {{- include "pawl.pod" $this | nindent 4 }}
      {{- include "pawl.spread" $this | nindent 6 }}
      containers:
        - name: gateway
          {{- include "pawl.container" (append $this $env) | nindent 10 }}
          command: [pawl, gateway]
          ports:
            - { name: http, containerPort: 4780 }
          {{- include "pawl.probes" (list (upper $scheme) "/readyz") | nindent 10 }}
          {{- include "pawl.mounts" $this | nindent 10 }}
            - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
            {{- if $gateway.tlsSecret }}
            - { name: tls, mountPath: /etc/pawl/tls, readOnly: true }
            {{- end }}
            {{- if (.Values.sso).enabled }}
            - { name: keys, mountPath: /etc/pawl/keys, readOnly: true }
            {{- end }}
      {{- include "pawl.volumes" $this | nindent 6 }}
        {{- if (.Values.sso).enabled }}
        - name: keys # without the identity key
          secret:
            secretName: {{ quote .Values.sso.keySecret }}
            defaultMode: 288
            items: [{ key: sso.key, path: sso.key }]
        {{- end }}
        - {{ include "pawl.secrets" (append $this $keys) | indent 10 | trim }}
        {{- with $gateway.tlsSecret }}
        - name: tls
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "pawl.metadata" $this | nindent 2 }}
  {{- with $gateway.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $gateway.service.type }}
  selector: {{- include "pawl.selector" $this | nindent 4 }}
  ports:
    - { name: {{ $scheme }}, port: 4780, targetPort: http, appProtocol: {{ $scheme }} }
---
{{ include "pawl.disruptionBudget" $this }}
{{- if $gateway.ingress.enabled }}
{{- /* The default limit suits large values, but not every file. */}}
{{- $annotations := $gateway.ingress.annotations | default dict }}
{{- $limit := "nginx.ingress.kubernetes.io/proxy-body-size" }}
{{- if and (include "pawl.fileStore" .) (eq (get $annotations $limit) "100m") }}
{{- $bytes := include "pawl.bytes" (.Values.files.maxFileSize | default "100MiB") | int64 }}
{{- $_ := set $annotations $limit (print (max 100 (div (add $bytes 1048575) 1048576)) "m") }}
{{- end }}
{{- /*
Everything but /metrics, because an Ingress cannot exclude a path. ingress-nginx accepts a dot only
in a path of the third type.
*/}}
{{- $paths := dict
  "Exact" (list "/" "/livez" "/readyz")
  "Prefix" (list "/v1" "/assets" "/n" "/inbox")
  "ImplementationSpecific" (list "/index.html" "/favicon.svg" "/third-party-licenses.txt") }}
---
{{ include "pawl.ingress" (list . "gateway" $gateway.ingress $scheme $scheme $paths) }}
{{- end }}
