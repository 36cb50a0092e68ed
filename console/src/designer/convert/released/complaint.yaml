# Asks the customer for details, with reminders, and refunds after an approval.
document:
  dsl: '1.0.3'
  namespace: patterns
  name: complaint
  version: '1.0.0'
  title: Complaint
  metadata:
    pawl:
      defaults: safe
      request: { outcome: [outcome, reason] }
input:
  schema:
    document:
      type: object
      required: [order, email, amount]
      properties:
        order: { type: string }
        email: { type: string }
        amount: { type: number }
do:
  - ask customer:
      call: mail.main
      with:
        to: ['${ $workflow.input.email }']
        subject: Your complaint about order ${ $workflow.input.order }
        text: Please tell us what happened.
  - with reminders:
      fork:
        compete: true
        branches:
          - with deadline:
              try:
                - answer:
                    listen:
                      to:
                        one:
                          with: { type: customer.answered }
                          correlate:
                            key: { from: .data.order, expect: '${ $workflow.input.order }' }
                    timeout: { after: P14D }
                    output:
                      schema:
                        document:
                          type: array
                          items:
                            type: object
                            required: [details]
                            properties:
                              details: { type: string }
              catch:
                errors: { with: { type: timeout } }
                do:
                  - no answer: { set: '${ null }' }
          - reminders:
              do:
                - interval: { wait: P3D }
                - remind:
                    do:
                      - reminder:
                          call: mail.main
                          with:
                            to: ['${ $workflow.input.email }']
                            subject: Reminder about your complaint
                            text: We are waiting for your answer.
                    then: interval
      export: { as: '$context + { answer: . }' }
  - deadline passed:
      if: $context.answer == null
      do:
        - expired: { set: { outcome: No answer in time } }
        - clean up: { call: pawl.compensate, then: end }
      then: end
  - approval:
      call: pawl.human
      with:
        title: Refund order ${ $workflow.input.order }
        groups: [example-group]
        except: ['${ $workflow.startedBy }']
        show:
          amount: ${ $workflow.input.amount }
          details: ${ $context.answer[0].details }
        form:
          type: object
          required: [approved]
          properties:
            approved: { type: boolean }
            reason: { title: Reason, type: string }
        requiredToReject: [reason]
      timeout: { after: P7D }
      export: { as: '$context + { approval: . }' }
  - rejected:
      if: $context.approval.value.approved != true
      do:
        - declined:
            set:
              outcome: Rejected
              reason: ${ $context.approval.value.reason }
        - undo: { call: pawl.compensate, then: end }
      then: end
  - refund:
      call: http
      with:
        method: post
        endpoint: https://example.com/refunds
        body:
          order: ${ $workflow.input.order }
          amount: ${ $workflow.input.amount }
  - done: { set: { outcome: Refunded }, then: end }
