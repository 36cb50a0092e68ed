# A refund. A manager approves a large one, and an operator repairs a payout that the bank rejects.
document:
  dsl: '1.0.3'
  namespace: shop
  name: refund
  version: '1.0.0'
  title: A refund with an approval
  metadata:
    pawl:
      attributes: { customer: '${ .customer }', amount: '${ .amount }' }
input:
  schema:
    document:
      type: object
      required: [orderId, customer, amount, account]
      properties:
        orderId: { type: string, title: Order, description: An ID that starts with "order-" }
        customer: { type: string }
        amount: { type: number, minimum: 0, description: A manager approves amounts above 200 }
        account: { type: string, description: The bank rejects accounts that start with "closed-" }
        method: { type: string, enum: [transfer, voucher], default: transfer }
do:
  - findOrder:
      call: order.find
      with: { orderId: '${ .orderId }' }
  - size:
      switch:
        - large: { when: $workflow.input.amount > 200, then: approval }
        - small: { then: method }
  - approval:
      listen:
        to:
          one:
            with: { type: refund.decided }
            correlate: { order: { from: .data.orderId, expect: '${ $workflow.input.orderId }' } }
      metadata: { pawl: { since: run } } # not the decision on an earlier refund of this order
      timeout: { after: P3D }
      output:
        as: .[0]
        # The console makes the approval form from this schema.
        schema:
          document:
            type: object
            required: [approved]
            properties: { approved: { type: boolean }, comment: { type: string } }
  - decision:
      switch:
        - approved: { when: .approved, then: method }
        - rejected: { then: end }
  - method:
      switch:
        - voucher: { when: $workflow.input.method == "voucher", then: voucher }
        - transfer: { then: payout }
  - voucher:
      call: voucher.issue
      with: { amount: '${ $workflow.input.amount }' }
      then: receipt
  - payout:
      input: { from: '$workflow.input | { account, amount }' }
      try:
        - transfer:
            call: bank.transfer
            with: { account: '${ .account }', amount: '${ .amount }' }
      catch:
        retry: { delay: PT1S, limit: { attempt: { count: 2 } } }
  - receipt:
      run:
        workflow:
          namespace: shop
          name: receipt
          version: '1.0.0'
          input: { customer: '${ $workflow.input.customer }' }
