document:
  dsl: '1.0.3'
  namespace: payment
  name: order
  version: '1.0.0'
  summary: Wait three days for the payment of an order.
do:
  - payment:
      try:
        - paid:
            listen: { to: { one: { with: { type: paid } } } }
            metadata: { pawl: { signalsOnly: true } }
            timeout: { after: P3D }
        - compare:
            set:
              status: ${ if .[0].amount >= $workflow.input.amount then "paid" else "underpaid" end }
      catch:
        errors: { with: { status: 408 } }
        do:
          - expired: { set: { status: expired } }
