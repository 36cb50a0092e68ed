{{- with .Values.backup }}
{{- if and (or .enabled .restore) (not .claim) (not (.s3 | default dict).bucket) }}
{{- fail "backups need a location; set backup.claim or backup.s3.bucket" }}
{{- end }}
{{- end }}
{{- if .Values.backup.enabled }}
{{- $backup := include "pawl.backup" . | fromJson }}
{{- $s3 := $backup.s3 | default dict }}
{{- $this := list . "backup" $backup }}
{{- $env := dict "PAWL_CONNECTION" "/etc/pawl/secrets/credential.pawl" "TMPDIR" "/backups" }}
{{- if and ($backup.s3).bucket (not $backup.recipients) }}
{{- fail "a backup holds the cluster's private key; set backup.recipients to encrypt it for S3" }}
{{- end -}}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  suspend: {{ or (ne $backup.restore "") ($backup.paused | default false) }}
  jobTemplate:
    spec:
      backoffLimit: 2
      # A job that hangs would block all later ones.
      activeDeadlineSeconds: {{ mul 3600 ($backup.deadlineHours | default 12) }}
      template:
        {{- include "pawl.pod" $this | nindent 8 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "pawl.backupContainer" (append $this $env) | nindent 14 }}
              command:
                - pawl
                - backup
                - create
                - {{ include "pawl.backupPlace" . | quote }}
                {{- if or (not $s3.bucket) (dig "prune" true $s3) }}
                - --keep={{ int $backup.keep }}
                {{- end }}
                {{- with $backup.recipients }}
                - {{ join "," . | print "--recipients=" | quote }}
                {{- end }}
                {{- if ne (include "pawl.fileStore" .) "claim" }}
                - --without-files
                {{- end }}
              {{- include "pawl.mounts" $this | nindent 14 }}
                - { name: backups, mountPath: /backups }
                - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
          {{- include "pawl.volumes" $this | nindent 10 }}
            - {{ include "pawl.secrets" (append $this list) | indent 14 | trim }}
            - name: backups
              {{- if $backup.claim }}
              persistentVolumeClaim: { claimName: {{ quote $backup.claim }} }
              {{- else }}
              emptyDir: {}
              {{- end }}
{{- end }}
