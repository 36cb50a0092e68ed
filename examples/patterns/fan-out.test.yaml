definition: fan-out.yaml
steps:
  bank.charge: { after: PT1S }
  mail.invoice: { after: PT1S }
scenarios:
  orders are billed concurrently, and reported in their order:
    input: &orders { orders: [{ id: a, amount: 1 }, { id: b, amount: 2 }, { id: c, amount: 3 }] }
    steps:
      bank.charge: [{ with: { order: a }, after: PT5S }]
    expect: { output: { billed: [a, b, c], failed: [] }, took: PT6S }

  only the order that fails is refunded:
    input: *orders
    steps:
      mail.invoice: [{ with: { order: b }, error: { type: runtime, title: No address } }]
      bank.refund: [{ with: { order: b } }]
    expect:
      path: [charge, charge, charge, invoice, invoice, invoice, done, done, report]
      compensations: [bank.refund]
      output: { billed: [a, c], failed: [{ id: b, error: No address }] }

  the third failure fails the workflow:
    input: *orders
    steps:
      bank.charge: { error: communication }
    expect: { error: communication }

  no orders:
    input: { orders: [] }
    expect: { output: { billed: [], failed: [] } }
