# Each comment is a part of the message for its line.
nodes:                                                    # needs 'tls
  - n1.example
  - n2.example:4770                                       # without a port
  - n1.example                                            # same name or host
ports: { http: 4770 }                                     # same port
stat: false                                               # did you mean 'stats'
stats: { retention: 12h }                                 # at least 1d
node:
  workerLease: 30s
  electionTimeout: 1ms                                    # 200ms
http:
  proxies: 1
  corsOrigins: [ 'https://app.example/path' ]             # not an origin
backup:
  every: 60                                               # a duration
  keep: 0                                                 # at least 1
  to: .                                                   # must not contain
traces: {}                                                # needs 'endpoint'
sso:
  issuers:
    - url: https://login.example
      audience: pawl
      name: ${ .sub }                                     # prefix
      rules: [ { can: [ shop/fly ] } ]                    # fly
namespaces:
  a_b: {}                                                 # letters, digits
  empty:                                                  # a map
  shop:
    retention: 1s                                         # at least 10s
    quota: { stored: 10GB }                               # a size
    limits: { charge: { runing: 2 } }                     # running
    scripts: { read: [ absent ] }                         # cannot read
    resources:
      mail:
        one: { url: 'smtps://mail.example' }              # from
        two: { url: 'smtps://mail.example', form: a }     # form
      sql:
        one: { url: { env: UNSET_URL } }                  # UNSET_URL
        two: { url: { file: absent } }                    # absent
    webhooks:
      callbacks: true                                     # public address
      in:
        - { path: /a, verify: { scheme: github, secret: { env: TOKEN } }, start: { definition: a } }
        - { path: /d, verify: { scheme: token, secret: { env: TOKEN } }, event: {} } # requestId
        - { path: /b, if: '${ .b }', start: { definition: b } }     # verify
        - { path: /b, start: { definition: c } }
        - { path: c }                                     # invalid path
    kafka:
      name: shop
      kafka: { bootstrap.servers: '127.0.0.1:1' }
      in:
        - { topic: a, start: { definition: a, input: '${ . + }' } } # expression
        - { topic: c, start: { definition: a, workflowId: a } } # onReuse
        - { topic: b, strat: {} }                         # strat
  hr:
    connect:
      concurrency: 4
      allow: [ 10.0.0.0/99 ]                              # 10.0.0.0/99
    webhooks:
      in: [ { path: /a } ]                                # shop already has
