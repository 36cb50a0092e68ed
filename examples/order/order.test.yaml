# What becomes of an order: pawl def test examples/order/order.test.yaml
definition: order.yaml
steps: # what workers answer, unless a scenario says otherwise
  inventory.reserve: { output: { reservationId: r-1 } }
  payment.charge: { output: { paymentId: p-1 } }
  review.approve: { after: PT2H }
  shipping.book: { output: { trackingId: t-1 } }
scenarios:
  shipped:
    input: &order { orderId: o-1, total: 40, card: c-1, address: home, items: [] }
    expect:
      path: [reserve, charge, size, settle, ship, done]
      output: { status: shipped, orderId: o-1, trackingId: t-1 }
      took: PT0.2S

  reviewed when it is large:
    input: { <<: *order, total: 4000 }
    expect:
      path: [reserve, charge, size, review, settle, ship, done]
      took: PT2H0.2S

  charged again when the bank is out of reach:
    input: *order
    steps:
      payment.charge:
        - { error: communication }
        - { error: communication }
        - { with: { amount: 40 }, output: { paymentId: p-2 } }
    expect:
      path: [reserve, charge, charge, charge, size, settle, ship, done]

  undone when the bank stays out of reach:
    input: *order
    steps:
      payment.charge: { error: communication }
    expect:
      # Nobody knows whether the bank has charged, so it is asked to give back what it may have.
      compensations: [payment.refund, inventory.release]
      output: { status: compensated, orderId: o-1, reason: Payment unreachable }

  undone when nobody ships:
    input: *order
    steps:
      ship: { after: never }
    expect:
      compensations: [payment.refund, inventory.release]
      output: { status: compensated, orderId: o-1, reason: "'ship' took too long" }

  paused when a refund fails for good:
    input: *order
    steps:
      shipping.book: { error: validation }
      payment.refund: { error: { type: validation, final: true } }
    expect:
      incident: charge
