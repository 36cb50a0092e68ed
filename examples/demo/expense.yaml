# An expense claim. A person decides in the inbox, and the employee receives the answer.
document:
  dsl: '1.0.3'
  namespace: shop
  name: expense
  version: '1.0.0'
  title: An expense claim with a human task
input:
  schema:
    document:
      type: object
      required: [employee, purpose, receipts]
      properties:
        employee: { type: string }
        purpose: { type: string }
        receipts:
          type: array
          minItems: 1
          items:
            title: Receipt
            type: object
            required: [item, amount]
            properties: { item: { type: string }, amount: { type: number, minimum: 0 } }
do:
  - approve:
      call: pawl.human
      with:
        title: Expenses of ${ [.receipts[].amount] | add } for ${ .purpose }
        groups: [finance]
        show: ${ { employee, purpose, receipts } }
        form:
          type: object
          required: [approved]
          properties:
            approved: { type: boolean }
            costCentre: { enum: [Sales, Support, Warehouse] }
            payOn: { type: string, format: date }
            comment: { type: string, maxLength: 1000, description: A rejection needs a comment. }
          if: { properties: { approved: { const: false } } }
          then: { required: [comment] }
      timeout: { after: P5D }
  - answer:
      call: mail.send
      with:
        to: ${ $workflow.input.employee }
        subject: Your expenses were ${ if .value.approved then "approved" else "rejected" end }
        text: Decided by ${ .by }. ${ .value.comment // "" }
      metadata: { pawl: { atMostOnce: false } }
