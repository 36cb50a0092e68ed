document:
  dsl: '1.0.3'
  namespace: shop
  name: pay
  version: '1.0.0'
  metadata: { pawl: { defaults: standard } }
do:
  - charge: { call: payment.charge }
