document: { dsl: '1.0.3', namespace: shop, name: pay, version: '1.0.0' }
do:
  - charge: { call: payment.charge }
