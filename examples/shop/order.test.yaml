# Run with: pawl def test examples/shop/order.test.yaml
definition: order.yaml
steps:
  inventory.reserve: { output: { reservationId: r-1 } }
  payment.charge: { output: { paymentId: p-1 } }
  shipping.book: { output: { trackingId: t-1 } }
  notification.send: { output: { messageId: m-1 } }
scenarios:
  a small order needs no approval:
    input: &order { orderId: o-1, sku: lamp, quantity: 1, total: 40, card: visa, address: home }
    expect:
      output: { status: shipped, trackingId: t-1 }

  a failed notification does not cancel the order:
    input: *order
    steps:
      notification.send: { error: { type: communication } }
    expect:
      output: { status: shipped, trackingId: t-1 }

  a rejected order releases its stock:
    input: { <<: *order, total: 4000 }
    events: [{ after: PT2H, with: { type: order.approval, data: { approved: false } } }]
    expect:
      compensations: [inventory.release]
      output: { status: cancelled, reason: Not approved }

  an order expires without an approval:
    input: { <<: *order, total: 4000 }
    expect:
      compensations: [inventory.release]
      took: P7D

  a failed shipment is refunded:
    input: *order
    steps:
      shipping.book: { error: { type: validation, title: Undeliverable address } }
    expect:
      compensations: [payment.refund, inventory.release]
      output: { status: cancelled, reason: Undeliverable address }

  a cancel during the shipment refunds nothing:
    input: *order
    steps:
      shipping.book: { after: PT1M, output: { trackingId: t-1 } }
    cancel: { after: PT30S }
    expect: { status: completed, compensations: [], took: PT1M }
