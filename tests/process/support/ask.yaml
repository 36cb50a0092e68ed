# A payment that asks a person when its retries are exhausted.
document: { dsl: '1.0.3', namespace: shop, name: ask, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - pay:
      try:
        - charge: { call: bank.charge, with: {} }
      catch: { retry: { limit: { attempt: { count: 2 } } } }
      metadata: { pawl: { onFault: pause } }
