# Scenarios run without a cluster or a worker, and skip waiting: pawl def test FILE
definition: order.yaml
steps:
  reserve: { output: { reservationId: r-1 } }
  charge: { output: { paymentId: p-1 } }
  ship: { output: { shippedTo: 1 Main St } }
scenarios:
  a small order ships without an approval:
    input: &order { item: book, amount: 20, address: 1 Main St }
    expect:
      output: { shippedTo: 1 Main St }

  a large order ships after its approval:
    input: { <<: *order, amount: 900 }
    events: [{ after: PT2H, with: { type: approved } }]
    expect:
      output: { shippedTo: 1 Main St }
      took: PT2H

  an order that is never approved is refunded:
    input: { <<: *order, amount: 900 }
    expect:
      output: { expired: true }
      compensations: [refund, release]

  a cancel during the shipment comes too late:
    input: *order
    steps:
      ship: { after: PT1M }
    cancel: { after: PT30S }
    expect:
      status: completed
      compensations: []
      took: PT1M
