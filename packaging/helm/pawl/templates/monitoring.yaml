{{- if .Values.serviceMonitor.enabled }}
{{- $services := include "pawl.services" . | fromJson }}
{{- $components := concat (list "node" "gateway" "stats" "traces") (keys $services | sortAlpha) }}
{{- range .Values.connectors }}
{{- $components = append $components (include "pawl.connector" .namespace) }}
{{- end }}
{{- range $component := $components }}
{{- $values := get $.Values $component | default dict }}
{{- $program := dig $component "program" $component $services }}
{{- if dig "enabled" true $values }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "pawl.metadata" (list $ $component) | nindent 2 }}
    {{- with $.Values.serviceMonitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  selector:
    matchLabels: {{- include "pawl.selector" (list $ $component) | nindent 6 }}
  endpoints:
    - interval: {{ $.Values.serviceMonitor.interval }}
      {{- if $values.tlsSecret }}
      port: https
      scheme: https
      tlsConfig: { insecureSkipVerify: true } # the certificate does not name the pods' addresses
      {{- else }}
      port: http
      {{- end }}
      # Many series have a label `namespace`, which is pawl's and not that of Kubernetes.
      honorLabels: true
      # The alert rules and dashboards select by these labels.
      relabelings:
        - targetLabel: job
          replacement: pawl{{ if ne $component "node" }}-{{ $program }}{{ end }}
        - targetLabel: cluster
          replacement: {{ print $.Release.Namespace "/" (include "pawl.name" $) | quote }}
        - { targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "pawl.metadata" (list . "alerts") | nindent 2 }}
    {{- with .Values.prometheusRule.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec: {{- .Files.Get "alerts.yaml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
