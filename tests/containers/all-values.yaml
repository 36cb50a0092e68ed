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
    # A mock inside the pod. It cannot create the cursor topic that `out` needs.
    kafka:
      { bootstrap.servers: localhost, test.mock.num.brokers: 1, allow.auto.create.topics: true }
    namespace: web
    in: [{ topic: news, event: {} }]
backup: { enabled: true, claim: backups, keep: 2, schedule: '0 0 31 2 *' }
networkPolicy:
  clients: [{ podSelector: { matchLabels: { role: worker } } }]
  monitoring: [{ podSelector: { matchLabels: { role: prometheus } } }]
serviceMonitor: { enabled: true, labels: { release: monitoring } }
prometheusRule: { enabled: true, labels: { release: monitoring } }
