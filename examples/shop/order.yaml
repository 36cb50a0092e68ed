# Reserve the stock, wait for an approval if the order is large, charge the card and ship. If a step
# fails permanently, the completed steps are compensated in reverse order.
document:
  dsl: '1.0.3'
  namespace: shop
  name: order
  version: '1.0.0'
  metadata:
    pawl:
      limits:
        payment.charge: { breaker: { failures: 3, wait: 2s } }
do:
  - order:
      try:
        - reserve:
            call: inventory.reserve
            timeout: { after: PT10M }
            with: { orderId: '${ .orderId }', sku: '${ .sku }', quantity: '${ .quantity }' }
            metadata:
              pawl:
                compensate:
                  call: inventory.release
                  with: { reservationId: '${ $output.reservationId }' }
        - review:
            if: $workflow.input.total > 1000
            do:
              - approval:
                  listen: { to: { one: { with: { type: order.approval }, correlate: {} } } }
                  metadata: { pawl: { since: run } }
                  timeout: { after: P7D }
              - reject:
                  if: .[0].approved != true
                  raise:
                    error:
                      type: https://example.com/errors/not-approved
                      status: 403
                      title: Not approved
        - pay:
            try:
              - charge:
                  call: payment.charge
                  timeout: { after: PT10M }
                  with:
                    orderId: ${ $workflow.input.orderId }
                    card: ${ $workflow.input.card }
                    amount: ${ $workflow.input.total }
                  metadata:
                    pawl:
                      compensate:
                        call: payment.refund
                        with:
                          orderId: ${ $workflow.input.orderId }
                          paymentId: ${ $output.paymentId }
            catch:
              errors: { with: { type: communication } }
              retry: { delay: PT0.1S, limit: { attempt: { count: 10 } } }
        - ship:
            call: shipping.book
            timeout: { after: PT10M }
            with:
              orderId: ${ $workflow.input.orderId }
              address: ${ $workflow.input.address }
        - shipped:
            set: { status: shipped, trackingId: '${ .trackingId }' }
      catch:
        do:
          - compensate: { call: pawl.compensate }
          - cancelled:
              set: { status: cancelled, reason: '${ $error.title // $error.type }' }
