# Approval with a reminder and an escalation.
document: { dsl: '1.0.3', namespace: patterns, name: approval, version: '1.0.0' }
do:
  - ask:
      try:
        - race:
            fork:
              compete: true
              branches:
                - approve:
                    call: pawl.human
                    with:
                      title: Refund ${ .total } for ${ .order }
                      groups: [ finance ]
                      except: [ '${ $workflow.startedBy }' ]
                      form: &form
                        type: object
                        required: [ approved ]
                        properties: { approved: { type: boolean } }
                - remind:
                    do:
                      - patience: { wait: P1D }
                      - optional:
                          try:
                            - reminder:
                                call: team.remind
                                with: { group: finance }
                                metadata: { pawl: { harmless: true } }
                          catch: {}
                          then: patience
            timeout: { after: PT60H }
      catch:
        errors: { with: { status: 408 } }
        do:
          - escalate:
              call: pawl.human
              with:
                title: Overdue refund of ${ .total } for ${ .order }
                groups: [ managers ]
                except: [ '${ $workflow.startedBy }' ]
                form: *form
              timeout: { after: P7D }
  - decided: { set: { approved: '${ .value.approved }', by: '${ .by }' } }
