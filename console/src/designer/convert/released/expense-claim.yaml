# Pays an expense, and first asks for an approval if it is above 500.
document:
  dsl: '1.0.3'
  namespace: patterns
  name: expense-claim
  version: '1.0.0'
  title: Expense claim
  metadata:
    pawl:
      defaults: safe
      request: { outcome: [outcome, reason] }
input:
  schema:
    document:
      type: object
      required: [employee, purpose, amount]
      properties:
        employee: { type: string }
        purpose: { type: string }
        amount: { type: number }
do:
  - large amount:
      if: $workflow.input.amount > 500
      do:
        - with deadline:
            try:
              - approval:
                  call: pawl.human
                  with:
                    title: Expense of ${ $workflow.input.employee }
                    groups: [example-group]
                    except: ['${ $workflow.startedBy }']
                    show:
                      purpose: ${ $workflow.input.purpose }
                      amount: ${ $workflow.input.amount }
                    form:
                      type: object
                      required: [approved]
                      properties:
                        approved: { type: boolean }
                        reason: { title: Reason, type: string }
                    requiredToReject: [reason]
                  timeout: { after: P7D }
            catch:
              errors: { with: { type: timeout } }
              do:
                - no answer: { set: '${ null }' }
            export: { as: '$context + { approval: . }' }
        - deadline passed:
            if: $context.approval == null
            do:
              - expired: { set: { outcome: No answer in time } }
              - clean up: { call: pawl.compensate, then: end }
            then: end
        - rejected:
            if: $context.approval.value.approved != true
            do:
              - declined:
                  set:
                    outcome: Rejected
                    reason: ${ $context.approval.value.reason }
              - undo: { call: pawl.compensate, then: end }
            then: end
  - pay:
      call: http
      with:
        method: post
        endpoint: https://example.com/payments
        body:
          employee: ${ $workflow.input.employee }
          amount: ${ $workflow.input.amount }
  - done: { set: { outcome: Paid }, then: end }
