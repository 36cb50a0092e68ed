{{- if .Values.networkPolicy.enabled }}
{{- $policy := .Values.networkPolicy }}
{{- $own := dict "podSelector" (dict "matchLabels" (include "pawl.release" . | fromYaml)) }}
{{- $from := dict }}
{{- range list "node" "gateway" }}
{{- $labels := include "pawl.selector" (list $ .) | fromYaml }}
{{- $_ := set $from . (list (dict "podSelector" (dict "matchLabels" $labels))) }}
{{- end }}
{{- /* For each component, pairs of a port and its sources. */}}
{{- $rules := dict
  "node" (list (list 4771 $from.node) (list 4770 (list $own)) (list 4770 $policy.clients)
               (list 4779 $policy.monitoring))
  "gateway" (list (list 4780 $policy.gatewayClients))
  "stats" (list (list 4781 $from.gateway) (list 4781 $policy.monitoring))
  "traces" (list (list 4782 $policy.monitoring)) }}
{{- range $component, $service := include "pawl.services" . | fromJson }}
{{- $pairs := list (list .port $policy.monitoring) }}
{{- if eq .program "sso" }}{{ $pairs = append $pairs (list .port $from.gateway) }}{{ end }}
{{- with .public }}{{ $pairs = append $pairs (list . $policy.hookClients) }}{{ end }}
{{- $_ := set $rules $component $pairs }}
{{- end }}
{{- range .Values.connectors }}
{{- $_ := set $rules (include "pawl.connector" .namespace) (list (list 4787 $policy.monitoring)) }}
{{- end }}
{{- if include "pawl.fileStore" . }}
{{- $_ := set $rules "files" (list (list 4789 $policy.monitoring)) }}
{{- end }}
{{- /* The gateway serves metrics on its only port, which an empty list must not open to all. */}}
{{- with $policy.monitoring }}
{{- $_ := set $rules "gateway" (append $rules.gateway (list 4780 .)) }}
{{- end -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "pawl.metadata" (list . "default-deny") | nindent 2 }}
spec:
  podSelector: {{ toJson $own.podSelector }}
  policyTypes: [Ingress]
{{- range $component, $pairs := $rules }}
{{- if dig "enabled" true (get $.Values $component | default dict) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "pawl.metadata" (list $ $component) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "pawl.selector" (list $ $component) | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    {{- range $pairs }}
    - ports: [{ port: {{ first . }} }]
      {{- with last . }}
      from: {{ toJson . }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
{{- end }}
