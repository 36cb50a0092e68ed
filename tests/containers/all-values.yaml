# Every optional part of the chart. The tests add the addresses of their own servers.
gateway:
  tlsSecret: tls
  ingress: { enabled: true, host: pawl.example.com, className: nginx, tlsSecret: tls }
connectors:
  - namespace: web
    credential: { secret: credentials, key: connect.pawl }
    replicas: 2
    allow: [10.88.0.1]
    secrets: web-secrets
traces:
  enabled: true
  endpoint: http://collector.example:4318
  credential: { key: stats.pawl }
  env: [{ name: OTEL_SERVICE_NAME, value: pawl-under-test }]
kafka:
  enabled: true
  credential: { secret: credentials, key: kafka.pawl }
  secrets: web-secrets
  mapping:
    name: test
    kafka: { bootstrap.servers: localhost, test.mock.num.brokers: 1 } # a mock inside the pod
    namespace: web
    out: [{ topic: results, history: [workflow-completed] }]
backup: { enabled: true, claim: backups, keep: 2, schedule: '0 0 31 2 *' }
networkPolicy:
  clients: [{ podSelector: { matchLabels: { role: worker } } }]
  monitoring: [{ podSelector: { matchLabels: { role: prometheus } } }]
serviceMonitor: { enabled: true, labels: { release: monitoring } }
prometheusRule: { enabled: true, labels: { release: monitoring } }
