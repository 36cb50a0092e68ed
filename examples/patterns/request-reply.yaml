# An order that tells its caller whether it could be cancelled: wf signal ID cancel --reply
document: { dsl: '1.0.3', namespace: patterns, name: request-reply, version: '1.0.0' }
do:
  - next:
      listen:
        to: { any: [with: { type: cancel }, with: { type: shipped }, with: { type: paid }] }
        read: envelope
      metadata: { pawl: { signalsOnly: true } }
      timeout: { after: P30D }
      output: { as: '.[0].type' }
      export: { as: '{ shipped: ($context.shipped or . == "shipped") }' }
  - answer:
      if: . == "cancel"
      call: pawl.reply
      with: { accepted: '${ $context.shipped | not }' }
  - route:
      switch:
        - closed: { when: '. == "paid" or ($context.shipped | not)', then: end }
        - open: { then: next }
