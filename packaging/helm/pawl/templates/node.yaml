{{- $backup := include "pawl.backup" . | fromJson }}{{ $restore := $backup.restore }}
{{- $fromClaim := and $restore (not ($backup.s3).bucket) }}
{{- $node := deepCopy .Values.node }}
{{- if $restore }}{{ $node = include "pawl.restoringNode" . | fromJson }}{{ end }}
{{- $this := list . "node" $node }}
{{- /* The term that keeps the nodes apart is added to those of node.affinity. */}}
{{- $term := dict "topologyKey" $node.topologyKey "labelSelector"
  (dict "matchLabels" (include "pawl.selector" $this | fromYaml)) }}
{{- if eq $node.antiAffinity "preferred" }}
{{- $term = dict "weight" 100 "podAffinityTerm" $term }}
{{- end }}
{{- $when := print $node.antiAffinity "DuringSchedulingIgnoredDuringExecution" }}
{{- $terms := append (dig "affinity" "podAntiAffinity" $when list $node) $term }}
{{- $_ := mergeOverwrite $node (dict "affinity" (dict "podAntiAffinity" (dict $when $terms))) }}
{{- $name := include "pawl.name" . }}
{{- $host := print "$(POD_NAME)." (include "pawl.domain" .) }}
{{- $env := dict
  "PAWLD_FORMATION" "/etc/pawl/secrets/formation.json"
  "PAWLD_NAME" "$(POD_NAME)"
  "PAWLD_CLIENT" (print $host ":4770")
  "PAWLD_PEER" (print $host ":4771") -}}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "pawl.metadata" $this | nindent 2 }}
spec:
  # A restore creates a cluster of one node, which the others join afterwards.
  replicas: {{ if $restore }}1{{ else }}{{ $node.replicas }}{{ end }}
  serviceName: {{ $name }}-nodes
  # No node is ready before all of them have formed the cluster.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "pawl.selector" $this | nindent 6 }}
  template:
    {{- include "pawl.pod" $this | nindent 4 }}
      {{- if $restore }}
      {{- $values := merge (pick $backup "env" "extraVolumeMounts") (pick $node "resources") }}
      {{- $variables := dict "TMPDIR" "/mnt/pawl-restore" }}
      {{- $_ := set $values "env" (concat ($node.env | default list) ($backup.env | default list)
        | uniq) }}
      {{- $init := list . "node" $values (merge $variables $env) }}
      initContainers:
        - name: restore
          {{- include "pawl.backupContainer" $init | nindent 10 }}
          # pawld takes the node's name and addresses from the environment. A recreated pod runs
          # this again.
          command:
            - pawl
            - backup
            - restore
            - {{ print (include "pawl.backupPlace" .) $restore | quote }}
            - --data=/var/lib/pawl
            - --once
            {{- if hasSuffix ".age" $restore }}
            - --identity=/etc/pawl/age/identity
            {{- end }}
            {{- if contains ".missing-files" $restore }}
            - --force
            {{- end }}
            {{- if $backup.resume }}
            - --resume
            {{- end }}
          {{- include "pawl.mounts" $init | nindent 10 }}
            - { name: data, mountPath: /var/lib/pawl }
            - { name: restore-scratch, mountPath: /mnt/pawl-restore }
            {{- if $fromClaim }}
            - { name: backups, mountPath: /backups, readOnly: true }
            {{- end }}
            {{- if hasSuffix ".age" $restore }}
            - { name: age, mountPath: /etc/pawl/age, readOnly: true }
            {{- end }}
      {{- end }}
      containers:
        - name: node
          {{- include "pawl.container" (append $this $env) | nindent 10 }}
          command: [pawld]
          ports:
            - { name: client, containerPort: 4770 }
            - { name: peer, containerPort: 4771 }
            - { name: http, containerPort: 4779 }
          {{- include "pawl.probes" (list "HTTP" "/readyz?include=caught_up") | nindent 10 }}
          {{- include "pawl.mounts" $this | nindent 10 }}
            - { name: data, mountPath: /var/lib/pawl }
            - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
      {{- include "pawl.volumes" $this | nindent 6 }}
        {{- if $node.formationSecret }}
        - name: secrets
          projected:
            defaultMode: 288 # 0440
            sources:
              - secret:
                  name: {{ quote $node.formationSecret }}
                  items: [{ key: formation.json, path: formation.json }]
        {{- else }}
        - {{ include "pawl.secrets" (append $this (list "formation.json")) | indent 10 | trim }}
        {{- end }}
        {{- if $restore }}
        - { name: restore-scratch, emptyDir: {} }
        {{- end }}
        {{- if hasSuffix ".age" $restore }}
        - name: age
          secret:
            secretName: {{ $backup.identitySecret | default (print $name "-age") | quote }}
            defaultMode: 288
            items: [{ key: identity, path: identity }]
        {{- end }}
        {{- if $fromClaim }}
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote $backup.claim }} }
        {{- end }}
  volumeClaimTemplates:
    - {{ include "pawl.claim" $this | indent 6 | trim }}
---
# The nodes' host names, which must resolve before the nodes are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "pawl.labels" $this | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "pawl.selector" $this | nindent 4 }}
  ports:
    - { name: client, port: 4770, targetPort: client }
    - { name: peer, port: 4771, targetPort: peer }
    - { name: http, port: 4779, targetPort: http }
---
# One address for clients, which leads to a ready node.
apiVersion: v1
kind: Service
metadata:
  {{- include "pawl.metadata" $this | nindent 2 }}
  {{- with $node.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $node.service.type }}
  selector: {{- include "pawl.selector" $this | nindent 4 }}
  ports:
    - { name: client, port: 4770, targetPort: client }
---
{{ include "pawl.disruptionBudget" $this }}
