# An agent with two tools, a budget, and an approval that the model cannot skip.
document: { dsl: '1.0.3', namespace: patterns, name: agent, version: '1.0.0' }
input:
  schema:
    document:
      type: object
      required: [ question ]
      properties: { question: { type: string, minLength: 1, maxLength: 20000 } }
use:
  functions: # The model sees each reusable task that has metadata.tool, with its input schema.
    order_get:
      metadata: { tool: Look up an order, readOnly: true }
      input:
        schema:
          document:
            type: object
            required: [ order ]
            additionalProperties: false
            properties: { order: { type: integer } }
      do:
        - get: { call: orders.get, metadata: { pawl: { harmless: true } } }
    voucher_issue:
      metadata: { tool: Issue a voucher for an order. A person has to approve it. }
      input:
        schema:
          document:
            type: object
            required: [ order, amount ]
            additionalProperties: false
            properties: { order: { type: integer }, amount: { type: number, minimum: 1 } }
      do:
        - approve:
            call: pawl.human
            with:
              title: Voucher of ${ .amount } for order ${ .order }
              groups: [ support ]
              show: { question: '${ $workflow.input.question[:2000] }' }
              form:
                type: object
                required: [ approved ]
                properties: { approved: { type: boolean } }
            timeout: { after: P2D }
            output: { as: '$input + { approved: .value.approved }' }
        - declined:
            if: .approved != true
            set: { error: A person declined this voucher. }
            then: exit
        - issue:
            call: vouchers.issue
            with: { order: '${ .order }', amount: '${ .amount }' }
            metadata:
              pawl: { compensate: { call: vouchers.void, with: { voucher: '${ $output }' } } }
              lint: { accept: { accumulating-compensations: The budget bounds the vouchers. } }
do:
  - start:
      set:
        messages:
          - { role: system, content: You help the customers of a shop with their orders. }
          - { role: user, content: '${ .question }' }
        used: { turns: 0, calls: 0, tokens: 0 }
      export: { as: . }
  - ask:
      call: model.small
      with:
        messages: ${ $context.messages }
        tools: >-
          ${ $workflow.definition.use.functions | to_entries
          | map(select(.value.metadata.tool) | { name: .key,
          description: .value.metadata.tool, parameters: .value.input.schema.document }) }
      export:
        as:
          messages: ${ $context.messages + [ .message ] }
          used:
            turns: ${ $context.used.turns + 1 }
            calls: ${ $context.used.calls + (.toolCalls | length) }
            tokens: ${ $context.used.tokens + .usage.totalTokens }
  - answer:
      if: .toolCalls == []
      set: '${ { answer: .text } + $context }'
      then: end
  - budget:
      if: $context.used | .turns >= 10 or .calls > 20 or .tokens >= 50000
      raise:
        error:
          type: https://example.com/errors/budget
          status: 429
          detail: The agent has reached its budget with ${ $context.used | tojson }
  - tools:
      for: { each: call, in: .toolCalls }
      do:
        - tool:
            input: { from: $call.arguments }
            try:
              - invalid: { if: $call.error != null, set: { error: '${ $call.error }' }, then: exit }
              - order: { if: $call.name == "order_get", call: order_get, then: exit }
              - voucher: { if: $call.name == "voucher_issue", call: voucher_issue, then: exit }
              - missing:
                  raise:
                    error:
                      type: https://serverlessworkflow.io/spec/1.0.0/errors/configuration
                      status: 500
                      detail: No task calls the tool ${ $call.name }
            catch:
              # An operator decides: the model cannot fix these, or the tool may have had an effect.
              exceptWhen: >-
                (.effect != null
                and $workflow.definition.use.functions[$call.name].metadata.readOnly != true)
                or .title == "Undeliverable result" or (.type
                | test("/(configuration|expression|communication|timeout|outcome-unknown)$"))
              do:
                - failed: { set: { error: '${ $error.detail // $error.title // $error.type }' } }
        - reply:
            set:
              role: tool
              tool_call_id: ${ $call.id }
              content: ${ tojson | if length > 8000 then .[:8000] + " (truncated)" else . end }
            export: { as: '$context + { messages: ($context.messages + [ . ]) }' }
      then: ask
