{{- $node := .Values.node }}
{{- $this := list . "node" $node }}
{{- $name := include "pawl.name" . }}
{{- $host := print "$(POD_NAME)." (include "pawl.domain" .) }}
{{- $env := dict
  "PAWLD_FORMATION" "/etc/pawl/secrets/formation.json"
  "PAWLD_NAME" "$(POD_NAME)"
  "PAWLD_CLIENT" (print $host ":4770")
  "PAWLD_PEER" (print $host ":4771") }}
{{- $restore := .Values.backup.restore -}}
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
      affinity:
        podAntiAffinity:
          {{- $term := dict "topologyKey" $node.topologyKey "labelSelector"
            (dict "matchLabels" (include "pawl.selector" $this | fromYaml)) }}
          {{- if eq $node.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, podAffinityTerm: {{ toJson $term }} }
          {{- end }}
      {{- if $restore }}
      initContainers:
        - name: restore
          {{- include "pawl.container" (append $this $env) | nindent 10 }}
          command: [pawl, backup, restore, {{ print "/backups/" $restore | quote }}]
          args:
            - --data=/var/lib/pawl
            - --name=$(PAWLD_NAME)
            - --client=$(PAWLD_CLIENT)
            - --peer=$(PAWLD_PEER)
          volumeMounts:
            - { name: data, mountPath: /var/lib/pawl }
            - { name: backups, mountPath: /backups, readOnly: true }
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
          volumeMounts:
            - { name: data, mountPath: /var/lib/pawl }
            - { name: secrets, mountPath: /etc/pawl/secrets, readOnly: true }
      volumes:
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
        - name: backups
          persistentVolumeClaim: { claimName: {{ quote .Values.backup.claim }} }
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
