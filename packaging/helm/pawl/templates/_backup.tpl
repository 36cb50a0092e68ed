{{/* The values of a backup and of a restore, as JSON. No backup contains a bucket's files. */}}
{{- define "pawl.backup" -}}
{{- if eq (include "pawl.fileStore" .) "claim" }}
{{- include "pawl.withFiles" (list . .Values.backup) }}
{{- else }}
{{- toJson .Values.backup }}
{{- end }}
{{- end }}

{{/* The directory or the URL of the backups, with a slash at its end. */}}
{{- define "pawl.backupPlace" -}}
{{- with (.Values.backup.s3).bucket }}s3://{{ trimSuffix "/" . }}/{{ else }}/backups/{{ end }}
{{- end }}

{{/* What the containers of a backup and of a restore share. Takes their own variables. */}}
{{- define "pawl.backupContainer" -}}
{{- $ := first . }}{{ $values := deepCopy (index . 2) }}{{ $env := deepCopy (index . 3) }}
{{- $s3 := $.Values.backup.s3 | default dict }}
{{- if $s3.bucket }}
{{- with $s3.endpoint }}{{ $_ := set $env "AWS_ENDPOINT_URL_S3" . }}{{ end }}
{{- with $s3.region }}{{ $_ := set $env "AWS_REGION" . }}{{ end }}
{{- if $s3.secret }}
{{- range list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" }}
{{- $source := dict "secretKeyRef" (dict "name" $s3.secret "key" .) }}
{{- $variable := dict "name" . "valueFrom" $source }}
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
