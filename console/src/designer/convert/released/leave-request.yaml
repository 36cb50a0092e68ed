# Asks a manager, reminds every three days, and notifies the personnel office.
document:
  dsl: '1.0.3'
  namespace: patterns
  name: leave-request
  version: '1.0.0'
  title: Leave request
  metadata:
    pawl:
      defaults: safe
      request: { outcome: [outcome, reason] }
input:
  schema:
    document:
      type: object
      required: [employee, firstDay, lastDay]
      properties:
        employee: { type: string }
        firstDay: { type: string, format: date }
        lastDay: { type: string, format: date }
do:
  - with reminders:
      fork:
        compete: true
        branches:
          - with deadline:
              try:
                - approval:
                    call: pawl.human
                    with:
                      title: Leave for ${ $workflow.input.employee }
                      groups: [example-group]
                      except: ['${ $workflow.startedBy }']
                      show:
                        firstDay: ${ $workflow.input.firstDay }
                        lastDay: ${ $workflow.input.lastDay }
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
          - reminders:
              do:
                - interval: { wait: P3D }
                - remind:
                    do:
                      - reminder:
                          call: mail.main
                          with:
                            to: ['recipient@example.com']
                            subject: A leave request is waiting
                            text: Please decide in your inbox.
                    then: interval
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
  - notify:
      call: mail.main
      with:
        to: ['recipient@example.com']
        subject: Leave for ${ $workflow.input.employee }
        text: From ${ $workflow.input.firstDay } to ${ $workflow.input.lastDay }.
  - done: { set: { outcome: Approved }, then: end }
