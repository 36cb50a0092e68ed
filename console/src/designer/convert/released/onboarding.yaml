# Creates an account, deletes it unless a manager approves, and sends a welcome on the first day.
document:
  dsl: '1.0.3'
  namespace: patterns
  name: onboarding
  version: '1.0.0'
  title: Onboarding
  metadata:
    pawl:
      defaults: safe
      request: { outcome: [outcome, reason] }
input:
  schema:
    document:
      type: object
      required: [login, email, firstDay]
      properties:
        login: { type: string }
        email: { type: string }
        firstDay: { type: string, format: date }
do:
  - create account:
      call: http
      with:
        method: put
        endpoint: https://example.com/accounts/${ $workflow.input.login | @uri }
      metadata:
        pawl:
          compensate:
            call: http
            with:
              method: delete
              endpoint: https://example.com/accounts/${ $workflow.input.login | @uri }
  - with deadline:
      try:
        - approval:
            call: pawl.human
            with:
              title: Onboard ${ $workflow.input.login }
              groups: [example-group]
              except: ['${ $workflow.startedBy }']
              show:
                firstDay: ${ $workflow.input.firstDay }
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
  - first morning:
      wait: ${ $workflow.input.firstDay | add_days(0; "UTC") | at_time("09:00"; "UTC") }
  - welcome:
      call: mail.main
      with:
        to: ['${ $workflow.input.email }']
        subject: Welcome
        text: Your login is ${ $workflow.input.login }.
  - done: { set: { outcome: Onboarded }, then: end }
