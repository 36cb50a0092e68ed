{{/*
A template that takes a list expects the root context, the component's name and, where it uses
them, the component's values.
*/}}

{{/* The name of the nodes' StatefulSet, and the prefix of all other names. */}}
{{- define "pawl.name" -}}
{{- $chart := .Values.nameOverride | default "pawl" }}{{ $release := .Release.Name }}
{{- $name := ternary $release (print $release "-" $chart) (contains $chart $release) }}
{{- $name = .Values.fullnameOverride | default $name }}
{{- if or (gt (len $name) 40) (not (regexMatch "^[a-z][a-z0-9-]*$" $name)) }}
{{- fail (print "the name " $name " must start with a letter, have no dot and at most 40 "
    "characters; choose another release name, or set fullnameOverride") }}
{{- end }}
{{- $name }}
{{- end }}

{{- define "pawl.secret" -}}
{{ .Values.secret | default (include "pawl.name" .) }}
{{- end }}

{{/* Empty for the namespace's default account. */}}
{{- define "pawl.serviceAccount" -}}
{{- $account := .Values.serviceAccount | default dict }}
{{- $account.name | default (ternary "" (include "pawl.name" .) (not $account.create)) }}
{{- end }}

{{/* The domain of the nodes' host names. */}}
{{- define "pawl.domain" -}}
{{ include "pawl.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end }}

{{/* Takes a pawl namespace, which can have characters that a Kubernetes name cannot. */}}
{{- define "pawl.namespaceName" -}}
{{- $name := regexReplaceAll "[^a-z0-9]+" (lower .) "-" | trunc 14 | trimAll "-" }}
{{- if ne $name . }}
{{- $name = print (trunc 9 $name | trimAll "-") "-" (sha256sum . | trunc 4) }}
{{- end }}
{{- $name }}
{{- end }}

{{/*
The enabled programs that read one configuration file and store nothing, as JSON by component.
`file` is the key of the values that holds the file, and `variable` passes its path. After
`helm upgrade --reuse-values`, the values that an earlier chart did not have are missing.
*/}}
{{- define "pawl.services" -}}
{{- $all := dict }}
{{- if .Values.kafka.enabled }}
{{- $_ := set $all "kafka" (dict "program" "kafka" "port" 4783 "values" .Values.kafka
  "file" "mapping" "variable" "PAWL_KAFKA_MAPPING" "env" dict) }}
{{- end }}
{{- if (.Values.sso).enabled }}
{{- $_ := set $all "sso" (dict "program" "sso" "port" 4784 "values" .Values.sso
  "file" "rules" "variable" "PAWL_SSO_RULES" "env" (dict "PAWL_SSO_KEY" "/etc/pawl/keys/sso.key"
    "PAWL_SSO_IDENTITY_KEY" "/etc/pawl/keys/identity.key")) }}
{{- end }}
{{- if (.Values.hooks).enabled }}
{{- $_ := set $all "hooks" (dict "program" "hooks" "port" 4786 "public" 4785 "values" .Values.hooks
  "file" "config" "variable" "PAWL_HOOKS_FILE" "env" (dict "PAWL_HOOKS_ALLOW_PLAIN_HTTP" "true")) }}
{{- end }}
{{- range .Values.sql }}
{{- $component := print "sql-" (include "pawl.namespaceName" .namespace) }}
{{- if hasKey $all $component }}
{{- fail (print "sql lists the namespace " .namespace " twice; set replicas instead") }}
{{- end }}
{{- $_ := set $all $component (dict "program" "sql" "verb" "serve" "port" 4788 "values" .
  "file" "resourceFile" "variable" "PAWL_SQL_RESOURCES"
  "env" (dict "PAWL_SQL_NAMESPACE" .namespace)) }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/*
An Ingress for the component's Service. Takes its settings, the scheme, the port's name, and the
paths by their type.
*/}}
{{- define "pawl.ingress" -}}
{{- $ingress := index . 2 }}{{ $scheme := index . 3 -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "pawl.metadata" . | nindent 2 }}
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
          {{- range $type, $paths := last . }}
          {{- range $paths }}
          - path: {{ . }}
            pathType: {{ $type }}
            backend:
              service:
                name: {{ include "pawl.name" (first $) }}-{{ index $ 1 }}
                port: { name: {{ index $ 4 }} }
          {{- end }}
          {{- end }}
{{- end }}

{{- define "pawl.release" -}}
app.kubernetes.io/name: {{ .Values.nameOverride | default "pawl" | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Selectors and claim templates are immutable, so they have no version. */}}
{{- define "pawl.selector" -}}
{{ include "pawl.release" (first .) }}
app.kubernetes.io/component: {{ index . 1 }}
{{- end }}

{{/* Adds the selector and commonLabels to the labels in the third element. */}}
{{- define "pawl.withLabels" -}}
{{- $selector := include "pawl.selector" . | fromYaml }}
{{- $added := merge (dict) (last . | default dict) ((first .).Values.commonLabels | default dict) }}
{{- range keys $selector }}
{{- if hasKey $added . }}
{{- fail (print "the chart selects its pods by the label " . "; remove it from your labels") }}
{{- end }}
{{- end }}
{{- merge $selector $added | toYaml }}
{{- end }}

{{/* The component's values can have further `labels`, which replace any others. */}}
{{- define "pawl.labels" -}}
{{- $ := first . }}
{{- $own := dict
  "app.kubernetes.io/version" $.Chart.AppVersion
  "app.kubernetes.io/managed-by" $.Release.Service
  "helm.sh/chart" (print $.Chart.Name "-" $.Chart.Version | replace "+" "_") }}
{{- $labels := include "pawl.withLabels" (list $ (index . 1) $own) | fromYaml }}
{{- if kindIs "map" (last .) }}
{{- $labels = mergeOverwrite $labels ((last .).labels | default dict) }}
{{- end }}
{{- toYaml $labels }}
{{- end }}

{{/* The name and labels of a component's object. */}}
{{- define "pawl.metadata" -}}
{{- $ := first . }}{{ $component := index . 1 -}}
name: {{ include "pawl.name" $ }}{{ if ne $component "node" }}-{{ $component }}{{ end }}
namespace: {{ $.Release.Namespace | quote }}
labels: {{- include "pawl.labels" . | nindent 2 }}
{{- end }}

{{/* The start of a pod template, which the caller continues inside its spec. */}}
{{- define "pawl.pod" -}}
{{- $ := first . }}{{ $values := index . 2 -}}
metadata:
  labels: {{- include "pawl.withLabels" (list $ (index . 1) $values.podLabels) | nindent 4 }}
  {{- with $values.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $values.serviceAccountName | default (include "pawl.serviceAccount" $) }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  automountServiceAccountToken: {{ $values.serviceAccountToken | default false }}
  enableServiceLinks: false
  terminationGracePeriodSeconds: 40
  securityContext:
    runAsNonRoot: true
    seccompProfile: { type: RuntimeDefault }
    fsGroupChangePolicy: OnRootMismatch
    {{- with $.Values.podSecurityContext }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with $.Values.image.pullSecrets }}
  imagePullSecrets:
    {{- range . }}
    - name: {{ quote . }}
    {{- end }}
  {{- end }}
  {{- with pick $values "nodeSelector" "tolerations" "priorityClassName" "affinity"
    "topologySpreadConstraints" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* Spreads the pods over machines, unless the component has its own constraints. */}}
{{- define "pawl.spread" -}}
{{- if not (hasKey (index . 2) "topologySpreadConstraints") -}}
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- include "pawl.selector" . | nindent 8 }}
{{- end }}
{{- end }}

{{/* The start of a pod's volumes, which the caller continues. */}}
{{- define "pawl.volumes" -}}
volumes:
  {{- $ca := (first .).Values.privateCA | default dict }}
  {{- if $ca.configMap }}
  - name: private-ca
    configMap:
      name: {{ quote $ca.configMap }}
      items: [{ key: {{ $ca.key | default "ca.crt" | quote }}, path: ca.crt }]
  {{- end }}
  {{- with (index . 2).extraVolumes }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/*
The start of a container's mounts. The private CA replaces the bundle of public ones, which OpenSSL
and Go still find as single files in the same directory.
*/}}
{{- define "pawl.mounts" -}}
volumeMounts:
  {{- if ((first .).Values.privateCA).configMap }}
  - name: private-ca
    mountPath: /etc/ssl/certs/ca-certificates.crt
    subPath: ca.crt
    readOnly: true
  {{- end }}
  {{- with (index . 2).extraVolumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/*
What all containers have. A fourth element holds the chart's variables as a dictionary. The
component's env replaces those with the same name.
*/}}
{{- define "pawl.container" -}}
{{- $ := first . }}{{ $values := index . 2 }}{{ $image := $.Values.image }}
{{- $own := merge (dict "PAWL_LOG_FORMAT" $.Values.logFormat) (index . 3) }}
{{- $tag := print ":" ($image.tag | default $.Chart.AppVersion) }}
{{- with $image.digest }}{{ $tag = print $tag "@" . }}{{ end }}
{{- range $values.env }}{{ $own = omit $own .name }}{{ end -}}
image: {{ print $image.repository $tag | quote }}
imagePullPolicy: {{ $image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- with $values.resources }}
resources: {{- toYaml . | nindent 2 }}
{{- end }}
env:
  - name: POD_NAME
    valueFrom: { fieldRef: { fieldPath: metadata.name } }
  {{- range $name, $value := $own }}
  - { name: {{ $name }}, value: {{ quote $value }} }
  {{- end }}
  {{- with $values.env }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{/* Probes on the port named http. Takes the scheme and the path of the readiness check. */}}
{{- define "pawl.probes" -}}
startupProbe:
  httpGet: { scheme: {{ first . }}, port: http, path: /livez }
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 1800 # a node reads its log first
livenessProbe:
  httpGet: { scheme: {{ first . }}, port: http, path: /livez }
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: { scheme: {{ first . }}, port: http, path: {{ last . | quote }} }
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 3
{{- end }}

{{/*
The volume `secrets`, with only what the component needs: its credential as credential.pawl, and
the keys of the cluster's Secret that a fourth element lists.
*/}}
{{- define "pawl.secrets" -}}
{{- $secret := include "pawl.secret" (first .) -}}
name: secrets
projected:
  defaultMode: 288 # 0440
  sources:
    {{- with (index . 2).credential }}
    - secret:
        name: {{ .secret | default $secret | quote }}
        items: [{ key: {{ quote .key }}, path: credential.pawl }]
    {{- end }}
    {{- with index . 3 }}
    - secret:
        name: {{ quote $secret }}
        items:
          {{- range . }}
          - { key: {{ . }}, path: {{ . }} }
          {{- end }}
    {{- end }}
{{- end }}

{{/* The claim template `data`. */}}
{{- define "pawl.claim" -}}
{{- $persistence := (index . 2).persistence -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: {{ quote $persistence.size }} } }
  {{- with $persistence.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
{{- end }}

{{/* A Service for the port named http, whose number is the third element. */}}
{{- define "pawl.readerService" -}}
apiVersion: v1
kind: Service
metadata: {{- include "pawl.metadata" . | nindent 2 }}
spec:
  {{- if eq (index . 1) "stats" }}
  # The reader serves its last sums while it is behind.
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{- include "pawl.selector" . | nindent 4 }}
  ports:
    - { name: http, port: {{ index . 2 }}, targetPort: http }
{{- end }}

{{/* The component of a pawl namespace's connector. */}}
{{- define "pawl.connector" -}}
connect-{{ include "pawl.namespaceName" . }}
{{- end }}

{{- define "pawl.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "pawl.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "pawl.selector" . | nindent 6 }}
{{- end }}
