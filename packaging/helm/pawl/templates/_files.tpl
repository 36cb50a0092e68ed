{{/* The kind of the file store: claim, s3, or nothing. */}}
{{- define "pawl.fileStore" -}}
{{- $files := .Values.files | default dict }}
{{- if and $files.claim ($files.s3).url }}
{{- fail "files takes either files.claim or files.s3" }}
{{- end }}
{{- if $files.claim }}claim{{ else if ($files.s3).url }}s3{{ end }}
{{- end }}

{{/* Converts a size such as 100MiB. */}}
{{- define "pawl.bytes" -}}
{{- $units := dict "B" 1 "KiB" 1024 "MiB" 1048576 "GiB" 1073741824 "TiB" 1099511627776 }}
{{- mul (regexFind "^[0-9]+" . | atoi) (get $units (regexFind "[A-Za-z]+$" .)) }}
{{- end }}

{{/*
Takes the root context and a component's values. Returns those as JSON, with the variables and the
volume of the file store. Uploads to a bucket pass through an empty volume.
*/}}
{{- define "pawl.withFiles" -}}
{{- $ := first . }}{{ $values := deepCopy (last .) }}{{ $files := $.Values.files }}
{{- if include "pawl.fileStore" $ }}
{{- $settings := dict "directory" "/mnt/pawl-files" }}
{{- range $size, $bytes := dict
  "maxFileSize" "maxFileBytes" "maxNamespaceSize" "maxNamespaceBytes" }}
{{- with get $files $size }}
{{- $_ := set $settings $bytes (include "pawl.bytes" . | int64) }}
{{- end }}
{{- end }}

{{- $env := list }}{{ $volume := dict "name" "file-store" }}
{{- if $files.claim }}
{{- $_ := set $volume "persistentVolumeClaim" (dict "claimName" $files.claim) }}
{{- else }}
{{- $_ := set $volume "emptyDir" dict }}
{{- $s3 := pick $files.s3 "url" "region" "prefix" }}
{{- range $key, $name := dict "accessKeyId" "ACCESS_KEY_ID" "secretAccessKey" "SECRET_ACCESS_KEY" }}
{{- $source := dict "secretKeyRef" (dict "name" $files.s3.secret "key" (print "AWS_" $name)) }}
{{- $env = append $env (dict "name" (print "FILES_" $name) "valueFrom" $source) }}
{{- $_ := set $s3 $key (dict "env" (print "FILES_" $name)) }}
{{- end }}
{{- $_ := set $settings "s3" $s3 }}
{{- end }}

{{- range $key, $added := dict
  "env" (append $env (dict "name" "PAWL_FILES" "value" (toJson $settings)))
  "extraVolumes" (list $volume)
  "extraVolumeMounts" (list (dict "name" $volume.name "mountPath" $settings.directory)) }}
{{- $_ := set $values $key (concat $added (get $values $key | default list)) }}
{{- end }}
{{- end }}
{{- toJson $values }}
{{- end }}
