# yaml-language-server: $schema=/usr/share/pawl/pawld.schema.json
#
# The settings of this node. /usr/share/doc/pawl/docs/reference/configuration.md lists them all.
#   pawld --config /etc/pawl/pawld.yaml --check-config      validates this file
#   systemctl restart pawld                                 applies it

data: /var/lib/pawl

# Display name. It should be unique within the cluster.
# name: n1

# Addresses advertised to other nodes and to clients, and the listen addresses if they differ.
# peer: n1.example:4771
# client: n1.example:4770
# listen-peer: 0.0.0.0:4771
# listen-client: 0.0.0.0:4770

# Raise the first two for distant nodes or overloaded machines, to the same values on all nodes.
# election-timeout: 300ms
# heartbeat-interval: 50ms
# worker-lease: 10s
# flush-interval: 200ms

# log-format: json
# log-reads: true

# Health checks and metrics. The endpoints are read-only and have no authentication.
http: 127.0.0.1:4779
