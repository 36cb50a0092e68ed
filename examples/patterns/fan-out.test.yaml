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
      mail.invoice: [{ with: { order: b }, error: { type: validation, title: No address } }]
      bank.refund: [{ with: { order: b } }]
    expect:
      path: [charge, charge, charge, invoice, invoice, invoice, report]
      compensations: [bank.refund]
      output: { billed: [a, c], failed: [{ id: b, error: No address }] }

  an error without a title is a failure too:
    input: *orders
    steps:
      bank.charge: [{ with: { order: b }, error: { type: 'urn:bank:declined', status: 402 } }]
    expect:
      output: { billed: [a, c], failed: [{ id: b, error: 'urn:bank:declined' }] }

  the third failure opens an incident:
    input: *orders
    steps:
      bank.charge: { error: validation }
    expect: { incident: charge }

  an outage is retried:
    input: *orders
    steps:
      bank.charge: [{ times: 9, error: { type: communication, status: 503 } }]
    expect: { output: { billed: [a, b, c], failed: [] } }

  a rejection that asks for another attempt is retried:
    input: *orders
    steps:
      bank.charge: [{ times: 3, error: { type: communication, status: 403, retryable: true } }]
    expect: { output: { billed: [a, b, c], failed: [] } }

  a cancel waits for the running charges, and refunds them:
    input: *orders
    cancel: { after: PT0.5S }
    expect:
      path: [charge, charge, charge]
      compensations: [bank.refund, bank.refund, bank.refund]
      took: PT1S

  a cancel waits for the running invoices, and keeps their charges:
    input: *orders
    cancel: { after: PT1.5S }
    expect: { compensations: [], took: PT2S }

  no orders:
    input: { orders: [] }
    expect: { output: { billed: [], failed: [] } }
