# docs/operating/kubernetes.md describes the installation.
#
# Besides the values below, every program and the backup accept env, resources, nodeSelector,
# tolerations, affinity, topologySpreadConstraints, priorityClassName, podAnnotations, podLabels,
# serviceAccountName, extraVolumes and extraVolumeMounts. Any setting of a program can be given in
# env, for example [{name: PAWLD_WORKER_LEASE, value: 30s}].

# The names are part of the nodes' addresses, so do not change them after the installation.
nameOverride: '' # replaces `pawl` in the names, and in the label app.kubernetes.io/name
fullnameOverride: '' # the name of the nodes' StatefulSet, and the prefix of all other names
commonLabels: {} # for all objects and pods
# The account of every pod without a serviceAccountName. pawl needs no permissions in Kubernetes.
serviceAccount: { create: false, name: '', annotations: {} }
# PEM certificates that all pods trust in addition to the public CAs. A change needs a restart.
privateCA: { configMap: '', key: ca.crt }

image:
  repository: localhost/pawl
  tag: '' # default: the chart's appVersion
  digest: '' # sha256:...; takes precedence over the tag
  pullPolicy: IfNotPresent
  pullSecrets: [] # names of Secrets

# The Secret from `pawl cluster prepare`. Default: the name of the nodes' StatefulSet.
secret: ''
logFormat: json # or text
# The user and group of all pods. Set them to null on a platform that assigns them.
podSecurityContext: { runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001 }

node:
  replicas: 3 # as many as the formation file has members
  formationSecret: '' # from `pawl cluster prepare --from`; default: the Secret above
  # At most one node runs in each domain of topologyKey. With `preferred`, nodes share a domain if
  # there are too few.
  antiAffinity: required
  topologyKey: kubernetes.io/hostname
  persistence: { size: 10Gi, storageClass: '' } # cannot be changed by an upgrade
  service: { type: ClusterIP, annotations: {} } # for clients that use libpawl
  resources: { requests: { cpu: 500m, memory: 512Mi } }

gateway:
  replicas: 2
  tlsSecret: '' # a Secret of type kubernetes.io/tls; without it, the gateway serves plain HTTP
  service: { type: ClusterIP, annotations: {} }
  ingress:
    enabled: false
    host: ''
    className: ''
    tlsSecret: ''
    annotations:
      nginx.ingress.kubernetes.io/proxy-body-size: 100m # a larger maxFileSize raises this
      nginx.ingress.kubernetes.io/proxy-read-timeout: '360'
  resources: { requests: { cpu: 100m, memory: 128Mi } }

# A credential is a key of the Secret above, or of another one: {secret: NAME, key: KEY}.
stats:
  enabled: true
  credential: { key: stats.pawl } # needs */read
  persistence: { size: 5Gi, storageClass: '' }
  resources: { requests: { cpu: 50m, memory: 64Mi } }

# The file store of the gateways, connectors and webhooks. Set either claim or s3.
files:
  claim: '' # an existing PersistentVolumeClaim with the access mode ReadWriteMany
  s3:
    url: '' # of an existing bucket
    region: ''
    prefix: ''
    secret: '' # with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY
  maxFileSize: 100MiB
  maxNamespaceSize: 10GiB
  credential: { key: stats.pawl } # of the pod that deletes unused files; needs */read
  resources: { requests: { cpu: 50m, memory: 64Mi } }

# One Deployment for each pawl namespace.
connectors: []
# - namespace: shop
#   credential: { key: connect-shop.pawl }  # needs serve:TYPE for each type
#   replicas: 2                             # or `autoscaled: true`, for KEDA or an HPA
#   types: [http, openapi]                  # also mcp, and pawl.file.rows, .read and .write
#   allow: [10.1.0.0/16]                    # default: only the public internet
#   secrets: shop-secrets                   # a Secret whose keys are the definitions' secrets
#   resourceFile: { mail: { office: ... } } # api, mail and model need serve:api.* and so on
#   resourceSecrets: shop-mail              # a Secret, mounted at /etc/pawl/resource-secrets

traces:
  enabled: false
  endpoint: '' # of OTLP over HTTP, such as http://collector.monitoring:4318
  credential: { key: traces.pawl } # needs */read
  persistence: { size: 1Gi, storageClass: '' }
  resources: { requests: { cpu: 50m, memory: 64Mi } }

kafka:
  enabled: false
  replicas: 1
  credential: { key: kafka.pawl }
  mapping: {} # the mapping file of `pawl kafka`
  secrets: '' # a Secret whose keys become files in /etc/pawl/files, also for AsyncAPI documents
  resources: { requests: { cpu: 50m, memory: 128Mi } }

# In sso, hooks and sql, the keys of the Secret `secrets` become files in /etc/pawl/files.
sso:
  enabled: false
  replicas: 2
  credential: { key: sso.pawl } # needs issue, and the permissions and groups that it grants
  keySecret: '' # a Secret with the keys sso.key and identity.key; gateways get only the first
  rules: {} # the rules file of `pawl sso`
  secrets: ''
  serviceAccountToken: false # mounts the token with which Kubernetes serves its signing keys
  resources: { requests: { cpu: 50m, memory: 64Mi } }

hooks:
  enabled: false
  replicas: 2
  credential: { key: hooks.pawl } # needs start and signal, or callback
  config: {} # the file of `pawl hooks`
  secrets: ''
  # Exposes only the port for webhooks and callbacks. That port serves plain HTTP.
  ingress: { enabled: false, host: '', className: '', tlsSecret: '', annotations: {} }
  resources: { requests: { cpu: 50m, memory: 64Mi } }

# One Deployment of `pawl sql serve` for each pawl namespace.
sql: []
# - namespace: shop
#   credential: { key: sql-shop.pawl }      # needs serve:sql.*; for an outbox, start and signal
#   replicas: 2                             # or `autoscaled: true`, for KEDA or an HPA
#   resourceFile: { sql: { stock: { url: { file: /etc/pawl/files/stock-url } } } }
#   secrets: shop-databases

backup:
  enabled: false
  claim: '' # an existing PersistentVolumeClaim; with s3, optional and only the job's work space
  s3:
    bucket: '' # BUCKET or BUCKET/PREFIX; the bucket must exist
    endpoint: '' # default: Amazon S3
    region: ''
    secret: '' # with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY; default: the pod's identity
    prune: true # false ignores `keep`, for a bucket with lifecycle rules or without deletion
  recipients: [] # public keys of age, to which backups are encrypted; required with s3
  identitySecret: '' # has a private key as `identity` during a restore; default: NAME-age
  deadlineHours: 12 # a job that takes longer fails
  maxAgeHours: 26 # PawlBackupMissed fires if no job has succeeded for this long
  schedule: '0 3 * * *' # in UTC
  keep: 7
  credential: { key: admin.pawl } # needs admin
  restore: '' # the name of a backup to restore; only during a restore
  paused: false # stops backups, archiving, sql and kafka while a restored cluster is paused
  resume: false # a restore does not start paused, and repeats the lost work without a review
  resources: { requests: { cpu: 100m, memory: 128Mi } }

archive:
  enabled: false
  claim: '' # an existing PersistentVolumeClaim
  after: {} # the age at which each pawl namespace is archived, such as { shop: 30d }
  schedule: '0 * * * *' # in UTC
  deadlineHours: 12 # a job that takes longer fails, and the next one continues
  maxAgeHours: 3 # PawlArchiveFailing fires if no job has succeeded for this long
  credential: { key: admin.pawl } # needs admin
  resources: { requests: { cpu: 100m, memory: 256Mi } }

# Only nodes can reach the peer port, and nothing can reach a connector or a backup job. The lists
# hold the `from` entries of a NetworkPolicy. An empty list admits every source.
networkPolicy:
  enabled: true
  clients: [] # the client port of the nodes; the chart's own pods are always admitted
  gatewayClients: []
  hookClients: [] # the port for webhooks and callbacks
  monitoring: [] # the ports that serve metrics

# These need the Prometheus operator.
serviceMonitor: { enabled: false, interval: 30s, labels: {} }
prometheusRule: { enabled: false, labels: {} }
