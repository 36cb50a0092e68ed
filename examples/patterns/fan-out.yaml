# Bills many orders concurrently, and reports the ones that failed.
document: { dsl: '1.0.3', namespace: patterns, name: fan-out, version: '1.0.0' }
do:
  - bill:
      for: { each: order, in: .orders }
      metadata:
        pawl:
          concurrency: 16
          tolerate: 2
          collect: '{ id: $order.id, error: ($error.title // $error.type) }'
      do:
        - charge:
            call: bank.charge
            with: { order: '${ $order.id }', amount: '${ $order.amount }' }
            metadata:
              pawl: { compensate: { call: bank.refund, with: { order: '${ $order.id }' } } }
        - invoice:
            call: mail.invoice
            with: { order: '${ $order.id }' }
            metadata: { pawl: { commit: true } }
  - report:
      set: { billed: '${ map(select(.error | not) | .id) }', failed: '${ map(select(.error)) }' }
