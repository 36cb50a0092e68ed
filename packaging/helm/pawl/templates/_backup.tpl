{{/* The values of a backup and of a restore, as JSON. No backup contains a bucket's files. */}}
{{- define "pawl.backup" -}}
{{- if eq (include "pawl.fileStore" .) "claim" }}
{{- include "pawl.withFiles" (list . .Values.backup) }}
{{- else }}
{{- toJson .Values.backup }}
{{- end }}
{{- end }}

{{/* What the containers of a backup and of a restore share. Takes their own variables. */}}
{{- define "pawl.backupContainer" -}}
{{- $ := first . }}{{ $values := deepCopy (index . 2) }}
{{- $s3 := $.Values.backup.s3 | default dict }}
{{- $env := merge (dict "BACKUP_DIR" "/backups" "BACKUP_BUCKET" "") (index . 3) }}
{{- if $s3.bucket }}
{{- $_ := set $env "BACKUP_BUCKET" (print ":s3:" (trimSuffix "/" $s3.bucket)) }}
{{- $env = merge $env (dict
  "RCLONE_CONFIG" "/dev/null"
  "RCLONE_S3_PROVIDER" (ternary "AWS" "Other" (empty $s3.endpoint))
  "RCLONE_S3_ENDPOINT" ($s3.endpoint | default "")
  "RCLONE_S3_REGION" ($s3.region | default "")
  "RCLONE_S3_NO_CHECK_BUCKET" "true"
  "RCLONE_S3_ENV_AUTH" (empty $s3.secret | toString)) }}
{{- if $s3.secret }}
{{- range list "ACCESS_KEY_ID" "SECRET_ACCESS_KEY" }}
{{- $source := dict "secretKeyRef" (dict "name" $s3.secret "key" (print "AWS_" .)) }}
{{- $variable := dict "name" (print "RCLONE_S3_" .) "valueFrom" $source }}
{{- $_ := set $values "env" (prepend ($values.env | default list) $variable) }}
{{- end }}
{{- end }}
{{- end }}
{{- include "pawl.container" (list $ (index . 1) $values $env) }}
{{- end }}

{{/*
The nodes' values during a restore, as JSON. The pod reaches the backups as the backup job does.
*/}}
{{- define "pawl.restoringNode" -}}
{{- $node := deepCopy .Values.node }}{{ $backup := include "pawl.backup" . | fromJson }}
{{- if ($backup.s3).bucket }}
{{- $node = mergeOverwrite $node (pick $backup "serviceAccountName") }}
{{- end }}
{{- $volumes := concat ($node.extraVolumes | default list) ($backup.extraVolumes | default list) }}
{{- set $node "extraVolumes" (uniq $volumes) | toJson }}
{{- end }}
