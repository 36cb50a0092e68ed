# An order: reserve the stock, take the money, book the shipping, and undo all of it in reverse when
# something fails for good.
document:
  dsl: '1.0.3'
  namespace: shop
  name: order
  version: '1.0.0'
  title: An order, from the stock to the door
use:
  retries:
    quick:
      delay: { milliseconds: 200 }
      backoff: { exponential: {} }
      jitter: { from: { milliseconds: 0 }, to: { milliseconds: 100 } }
      limit: { attempt: { count: 4 } }
  timeouts:
    patience: { after: PT30S }
do:
  - order:
      try:
        - reserve:
            call: inventory.reserve
            with:
              orderId: ${ .orderId }
              items: '${ .items | map({sku, qty}) }'
            timeout: patience
            metadata:
              pawl:
                compensate:
                  call: inventory.release
                  with: { orderId: '${ .orderId }', reservationId: '${ $output.reservationId }' }
                compensateOn: [completed, unknown]
            export:
              as: '{ reservationId: .reservationId }'
        - pay:
            try:
              - charge:
                  call: payment.charge
                  with:
                    orderId: ${ $workflow.input.orderId }
                    card: ${ $workflow.input.card }
                    amount: ${ $workflow.input.total }
                  timeout: patience
                  metadata:
                    pawl:
                      compensate:
                        call: payment.refund
                        with:
                          orderId: ${ $workflow.input.orderId }
                          paymentId: ${ $output.paymentId }
                      compensateOn: [completed, unknown]
            catch:
              errors:
                with: { type: https://serverlessworkflow.io/spec/1.0.0/errors/communication }
              retry: quick
              do:
                - unreachable:
                    raise:
                      error:
                        type: https://example.com/errors/payment-unreachable
                        status: 503
                        title: Payment unreachable
                        detail: ${ $error.detail }
        - size:
            switch:
              - high: { when: $workflow.input.total > 1000, then: review }
              - usual: { then: settle }
        - review:
            call: review.approve
            with:
              orderId: ${ $workflow.input.orderId }
              total: ${ $workflow.input.total }
            timeout: { after: P7D }
            then: settle
        - settle:
            wait: '${ $workflow.input.settle // "PT0.2S" }'
        - ship:
            call: shipping.book
            with:
              orderId: ${ $workflow.input.orderId }
              address: ${ $workflow.input.address }
              reservationId: ${ $context.reservationId }
            timeout: patience
        - done:
            set:
              status: shipped
              orderId: ${ $workflow.input.orderId }
              trackingId: ${ .trackingId }
      catch:
        as: problem
        do:
          - undo: { call: pawl.compensate }
          - failed:
              set:
                status: compensated
                orderId: ${ $workflow.input.orderId }
                reason: ${ $problem.detail // $problem.title // $problem.type }
