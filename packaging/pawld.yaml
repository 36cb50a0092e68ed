# yaml-language-server: $schema=/usr/share/pawl/pawld.schema.json
#
# The settings of this node. /usr/share/doc/pawl/docs/reference/configuration.md lists them all.
#   pawld --config /etc/pawl/pawld.yaml --check-config      says what is wrong here
#   systemctl restart pawld                                 takes it on

data: /var/lib/pawl

# For people. Two nodes of a cluster should not have the same.
# name: n1

# Where others reach this node; and where it listens, if that is another address.
# peer: n1.example:4771
# client: n1.example:4770
# listen-peer: 0.0.0.0:4771
# listen-client: 0.0.0.0:4770

# Raise the first two for distant nodes or overloaded machines, to the same values on all nodes.
# election-timeout: 300ms
# heartbeat-interval: 50ms
# worker-lease: 10s
# flush-interval: 200ms

# Health and metrics, for whoever can reach this address; nothing can be changed there.
http: 127.0.0.1:4779
