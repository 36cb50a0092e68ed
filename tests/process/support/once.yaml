# One step that may run at most once, whatever happens to its worker.
document:
  dsl: '1.0.3'
  metadata: { pawl: { defaults: standard } }
  namespace: shop
  name: once
  version: '1.0.0'
do:
  - guard:
      try:
        - charge:
            call: payment.charge
            with: { card: '4000', amount: 1 }
            metadata: { pawl: { atMostOnce: true } }
      catch:
        errors: { with: { type: https://pawl.dev/errors/outcome-unknown } }
        do:
          - told: { set: { unknown: true } }
