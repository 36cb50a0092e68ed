{{- $gateway := .Values.gateway }}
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
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "pawl.selector" $this | nindent 14 }}
      containers:
        - name: gateway
          {{- include "pawl.container" (append $this $env) | nindent 10 }}
          command: [pawl, gateway]
          ports:
            - { name: http, containerPort: 4780 }
          {{- include "pawl.probes" (list (upper $scheme) "/readyz") | nindent 10 }}
          volumeMounts:
            - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
            {{- if $gateway.tlsSecret }}
            - { name: tls, mountPath: /etc/pawl/tls, readOnly: true }
            {{- end }}
      volumes:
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
{{- $ingress := $gateway.ingress }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "pawl.metadata" $this | nindent 2 }}
  {{- $protocol := dict "nginx.ingress.kubernetes.io/backend-protocol" (upper $scheme) }}
  annotations:
    {{- merge (dict) ($ingress.annotations | default dict) $protocol | toYaml | nindent 4 }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - { hosts: [{{ quote $ingress.host }}], secretName: {{ quote . }} }
  {{- end }}
  rules:
    - host: {{ quote $ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service: { name: {{ $name }}-gateway, port: { name: {{ $scheme }} } }
{{- end }}
