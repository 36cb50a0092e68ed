# Reserve the stock, wait for an approval if the order is large, charge the card and ship. If a step
# fails permanently, the completed steps are compensated in reverse order. The shipment makes them
# final.
document:
  dsl: '1.0.3'
  namespace: shop
  name: order
  version: '1.3.0'
  metadata:
    pawl:
      limits:
        payment.charge: { breaker: { failures: 3, wait: 2s } }
      # The services' types are generated from these schemas; see README.md.
      steps:
        inventory.reserve:
          input:
            title: Item
            type: object
            required: [orderId, sku, quantity]
            properties:
              orderId: { type: string }
              sku: { type: string }
              quantity: { type: integer }
          output: &reservation
            title: Reservation
            type: object
            required: [reservationId]
            properties: { reservationId: { type: string } }
        inventory.release: { input: *reservation, output: { type: 'null' } }
        payment.charge:
          input:
            type: object
            required: [orderId, card, amount]
            properties:
              orderId: { type: string }
              card: { type: string }
              amount: { type: number }
          output:
            title: Payment
            type: object
            required: [paymentId]
            properties: { paymentId: { type: string } }
        payment.refund:
          input:
            type: object
            required: [orderId, paymentId]
            properties: { orderId: { type: string }, paymentId: { type: string } }
          output: { type: 'null' }
        shipping.book:
          input:
            title: Parcel
            type: object
            required: [orderId, address]
            properties: { orderId: { type: string }, address: { type: string } }
          output:
            title: Booking
            type: object
            required: [trackingId]
            properties: { trackingId: { type: string } }
        notification.send:
          input:
            type: object
            required: [orderId, tracking]
            properties: { orderId: { type: string }, tracking: { type: string } }
          output:
            type: object
            required: [messageId]
            properties: { messageId: { type: string } }
input:
  schema:
    document:
      type: object
      required: [orderId, sku, quantity, total, card, address]
      properties:
        orderId: { type: string }
        sku: { type: string }
        quantity: { type: integer, minimum: 1 }
        total: { type: number }
        card: { type: string }
        address: { type: string }
do:
  - order:
      try:
        - reserve:
            call: inventory.reserve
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
                  listen: { to: { one: { with: { type: order.approval } } } }
                  metadata: { pawl: { signalsOnly: true } }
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
            with:
              orderId: ${ $workflow.input.orderId }
              address: ${ $workflow.input.address }
            metadata: { pawl: { commit: workflow } }
        - notify:
            try:
              - send:
                  call: notification.send
                  timeout: { after: PT10M }
                  with: { orderId: '${ $workflow.input.orderId }', tracking: '${ .trackingId }' }
            catch: {} # A lost message must not cancel an order that has shipped.
            output: { as: '${ { trackingId: $input.trackingId } }' }
        - shipped:
            set: { status: shipped, trackingId: '${ .trackingId }' }
      catch:
        do:
          - compensate: { call: pawl.compensate }
          - cancelled:
              set: { status: cancelled, reason: '${ $error.title // $error.type }' }
