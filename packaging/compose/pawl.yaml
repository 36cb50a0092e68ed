# The settings of the nodes in compose.yaml; docs/reference/pawl-yaml.md lists them all.
nodes: [n1, n2, n3]
tls: none # ports are published on loopback only
stats: false # the service `gateway` has its own reader
files: { directory: /mnt/pawl-files } # the service `gateway` uses it too

# backup: { every: 1h, keep: 48, to: /var/backups/pawl }
# archive: { to: /mnt/pawl-archive }
# namespaces:
#   shop:
#     archiveAfter: 30d
#     resources:
#       sql: { stock: { url: { env: DATABASE_URL } } }
