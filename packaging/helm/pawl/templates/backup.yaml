{{- if .Values.backup.enabled }}
{{- $backup := .Values.backup }}
{{- $this := list . "backup" $backup }}
{{- $name := include "pawl.name" . }}
{{- $env := dict "PAWL_CONNECTION" "/etc/pawl/secrets/credential.pawl" -}}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  schedule: {{ quote $backup.schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  suspend: {{ ne $backup.restore "" }}
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        {{- include "pawl.pod" $this | nindent 8 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "pawl.container" (append $this $env) | nindent 14 }}
              command:
                - sh
                - -ec
                # Older backups are deleted only after the new one has been verified.
                - |
                  cd /backups
                  exec 9>>{{ $name }}.lock
                  flock 9
                  rm -rf {{ $name }}.incomplete
                  mkdir {{ $name }}.incomplete
                  file={{ $name }}_$(date -u +%Y%m%dT%H%M%SZ).pawl
                  pawl backup create {{ $name }}.incomplete/$file
                  pawl backup verify {{ $name }}.incomplete/$file
                  mv {{ $name }}.incomplete/$file .
                  sync .
                  rm -r {{ $name }}.incomplete
                  ls {{ $name }}_*Z.pawl | head -n -{{ int $backup.keep }} | xargs -r rm -v
                  echo "backups:" {{ $name }}_*Z.pawl
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
          volumes:
            - {{ include "pawl.secrets" (append $this list) | indent 14 | trim }}
            - name: backups
              persistentVolumeClaim: { claimName: {{ quote $backup.claim }} }
{{- end }}
