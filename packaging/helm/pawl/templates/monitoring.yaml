{{- if .Values.serviceMonitor.enabled }}
{{- $services := include "pawl.services" . | fromJson }}
{{- $components := concat (list "node" "gateway" "stats" "traces") (keys $services | sortAlpha) }}
{{- range .Values.connectors }}
{{- $components = append $components (include "pawl.connector" .namespace) }}
{{- end }}
{{- if include "pawl.fileStore" . }}{{ $components = append $components "files" }}{{ end }}
{{- range $component := $components }}
{{- $values := get $.Values $component | default dict }}
{{- $program := dig $component "program" $component $services }}
{{- if dig "enabled" true $values }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "pawl.metadata" (list $ $component $.Values.serviceMonitor) | nindent 2 }}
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
  {{- include "pawl.metadata" (list . "alerts" .Values.prometheusRule) | nindent 2 }}
{{- $alerts := .Files.Get "alerts.yaml" | required "this copy of the chart has no alerts.yaml" }}
spec: {{- fromYaml $alerts | toYaml | nindent 2 }}
{{- if .Values.backup.enabled }}
{{- $job := printf "{namespace=%q, cronjob=\"%s-backup\"}" .Release.Namespace
  (include "pawl.name" .) }}
{{- $cluster := print .Release.Namespace "/" (include "pawl.name" .) | quote }}
---
# The inputs of PawlBackupMissed. Only the job's status shows that a backup was also stored.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "pawl.metadata" (list . "backup" .Values.prometheusRule) | nindent 2 }}
spec:
  groups:
    - name: pawl-backup
      rules:
        - record: pawl_backup_success_timestamp_seconds
          expr: max(kube_cronjob_status_last_successful_time{{ $job }}) or vector(0)
          labels: { cluster: {{ $cluster }} }
        - record: pawl_backup_max_age_seconds
          expr: vector({{ mul 3600 (.Values.backup.maxAgeHours | default 26) }})
          labels: { cluster: {{ $cluster }} }
{{- end }}
{{- end }}
