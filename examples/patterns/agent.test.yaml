definition: agent.yaml
steps:
  model.small:
    - output: &turn
        message: { role: assistant }
        toolCalls: [ { id: a, name: voucher_issue, arguments: { order: 17, amount: 5 } } ]
        usage: { totalTokens: 100 }
    - &answer { output: { <<: *turn, text: Done., toolCalls: [] } }
  approve: { output: { approved: true }, after: PT1H }
  orders.get: { output: { status: late } }
  vouchers.issue: { with: { order: 17, amount: 5 }, output: { code: v-1 } }
scenarios:
  an approved voucher is issued:
    input: &input { question: 'Where is order 17?' }
    expect: { path: [ start, ask, approve, issue, reply, ask, answer ] }
  a declined voucher is not issued:
    input: *input
    steps: { approve: { output: { approved: false } } }
    expect: { path: [ start, ask, approve, declined, reply, ask, answer ] }
  an approval expires:
    input: *input
    steps: { approve: { after: never } }
    expect: { path: [ start, ask, approve ], error: timeout }
  a retry needs no second approval:
    input: *input
    steps: { vouchers.issue: [ { error: communication }, { output: { code: v-1 } } ] }
    expect: { path: [ start, ask, approve, issue, issue, reply, ask, answer ] }
  the error of a tool goes to the model:
    input: *input
    steps: { vouchers.issue: { error: validation } }
    expect: { path: [ start, ask, approve, issue, failed, reply, ask, answer ] }
  a tool that may have had its effect waits for an operator:
    input: *input
    steps: { vouchers.issue: { error: communication } }
    expect: { incident: issue }
  a tool whose workers keep dying waits for an operator:
    input: *input
    steps: { vouchers.issue: { lost: true } }
    expect: { incident: issue }
  a tool whose result is lost waits for an operator:
    input: *input
    steps:
      vouchers.issue: { error: { type: runtime, title: Undeliverable result, final: true } }
    expect: { incident: issue }
  a tool that fails after its effect waits for an operator:
    input: *input
    steps: { vouchers.issue: { error: { type: validation, effect: done } } }
    expect: { incident: issue }
  a tool that crashes waits for an operator:
    input: *input
    steps: { vouchers.issue: { error: { type: runtime, effect: unknown, final: true } } }
    expect: { incident: issue }
  the crash of a tool that only reads goes to the model:
    input: *input
    steps:
      model.small:
        - output: { <<: *turn, toolCalls: [ { id: a, name: order_get, arguments: { order: 17 } } ] }
        - *answer
      orders.get: { error: { type: runtime, effect: unknown, final: true } }
    expect: { path: [ start, ask, get, failed, reply, ask, answer ] }
  a tool without a task fails the run:
    input: *input
    steps:
      model.small: { output: { <<: *turn, toolCalls: [ { id: a, name: new, arguments: {} } ] } }
    expect: { error: configuration }
  the model cannot approve:
    input: *input
    steps:
      model.small:
        - output:
            <<: *turn
            toolCalls:
              - { id: a, name: voucher_issue, arguments: { order: 17, amount: 5, approved: true } }
        - *answer
    expect: { path: [ start, ask, failed, reply, ask, answer ] }
  too many turns:
    input: *input
    steps: { model.small: { output: *turn } }
    expect:
      error:
        detail: 'The agent has reached its budget with {"turns":10,"calls":10,"tokens":1000}'
  too many tokens:
    input: *input
    steps: { model.small: { output: { <<: *turn, usage: { totalTokens: 50000 } } } }
    expect: &stopped { path: [ start, ask, budget ], error: { status: 429 } }
  too many calls:
    input: *input
    steps:
      model.small:
        output: { <<: *turn, toolCalls: '${ [ range(21) | { id: "a", name: "order_get" } ] }' }
    expect: *stopped
