{{- if (.Values.archive).enabled }}
{{- $archive := include "pawl.withFiles" (list . .Values.archive) | fromJson }}
{{- $this := list . "archive" (merge $archive (dict "credential" (dict "key" "admin.pawl"))) }}
{{- $pairs := list }}
{{- range $namespace, $age := $archive.after }}
{{- $pairs = append $pairs (print $namespace "=" $age) }}
{{- end }}
{{- $env := dict
  "PAWL_CONNECTION" "/etc/pawl/secrets/credential.pawl"
  "ARCHIVE_DIR" "/mnt/pawl-archive"
  "ARCHIVE_AFTER" (join " " $pairs) -}}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  schedule: {{ $archive.schedule | default "0 * * * *" | quote }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  suspend: {{ or (ne .Values.backup.restore "") (.Values.backup.paused | default false) }}
  jobTemplate:
    spec:
      backoffLimit: 2
      # A job that hangs would block all later ones.
      activeDeadlineSeconds: {{ mul 3600 ($archive.deadlineHours | default 12) }}
      template:
        {{- include "pawl.pod" $this | nindent 8 }}
          restartPolicy: Never
          containers:
            - name: archive
              {{- include "pawl.container" (append $this $env) | nindent 14 }}
              command: [bash, -c, {{ .Files.Get "files/archive.sh" | quote }}]
              {{- include "pawl.mounts" $this | nindent 14 }}
                - { name: archive, mountPath: /mnt/pawl-archive }
                - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
          {{- include "pawl.volumes" $this | nindent 10 }}
            - {{ include "pawl.secrets" (append $this list) | indent 14 | trim }}
            - name: archive
              persistentVolumeClaim:
                claimName: {{ required "archives need archive.claim" $archive.claim | quote }}
{{- if $pairs }}
{{- $plain := merge (deepCopy .Values.archive) (dict "credential" (dict "key" "admin.pawl")) }}
{{- $pod := include "pawl.suspension" (list . "archive" $plain $env) }}
---
# Retention must stop now, and not only when a scheduled job has mounted its volumes. A job cannot
# be changed, so its name depends on its pod.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "pawl.name" . }}-suspend-{{ sha256sum $pod | trunc 8 }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "pawl.labels" $this | nindent 4 }}
spec:
  template: {{- $pod | nindent 4 }}
{{- end }}
{{- if .Values.prometheusRule.enabled }}
{{- $job := printf "{namespace=%q, cronjob=\"%s-archive\"}" .Release.Namespace
  (include "pawl.name" .) }}
---
# The input of PawlArchiveFailing.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "pawl.metadata" (list . "archive" .Values.prometheusRule) | nindent 2 }}
spec:
  groups:
    - name: pawl-archive
      rules:
        - record: pawl_part_ready
          expr: >-
            time() - (max(kube_cronjob_status_last_successful_time{{ $job }})
            or max(kube_cronjob_created{{ $job }}) or vector(0))
            <= bool {{ mul 3600 ($archive.maxAgeHours | default 3) }}
          labels:
            part: archive
            cluster: {{ print .Release.Namespace "/" (include "pawl.name" .) | quote }}
{{- end }}
{{- end }}

{{- define "pawl.suspension" -}}
{{- $this := initial . -}}
{{ include "pawl.pod" $this }}
  restartPolicy: OnFailure
  containers:
    - name: suspend
      {{- include "pawl.container" . | nindent 6 }}
      command: [bash, -c, {{ (first .).Files.Get "files/suspend.sh" | quote }}]
      {{- include "pawl.mounts" $this | nindent 6 }}
        - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
  {{- include "pawl.volumes" $this | nindent 2 }}
    - {{ include "pawl.secrets" (append $this list) | indent 6 | trim }}
{{- end }}
