# Somebody signs up, and a person has to say yes within three days; after a day he is reminded.
document:
  dsl: '1.0.3'
  namespace: accounts
  name: signup
  version: '1.0.0'
  title: A sign-up that waits for an approval
  metadata: { pawl: { attributes: { email: '${ .email }' } } }
do:
  - ask:
      call: mail.send
      with: { to: staff@example.com, about: 'Let ${ .email } in?' }
  - decision:
      try:
        - approval:
            listen:
              to:
                one:
                  with: { type: signup.decided }
                  correlate: { who: { from: .data.email, expect: '${ $workflow.input.email }' } }
            metadata: { pawl: { since: run } } # not the decision on an earlier sign-up
            timeout: { after: P1D }
            output: { as: '.[0]' }
      catch:
        errors: { with: { type: timeout } }
        do:
          - remind:
              call: mail.send
              with: { to: staff@example.com, about: '${ $workflow.input.email } still waits' }
          - lastChance:
              try:
                - answer:
                    listen:
                      to:
                        one:
                          with: { type: signup.decided }
                          correlate:
                            who: { from: .data.email, expect: '${ $workflow.input.email }' }
                    metadata: { pawl: { since: run } }
                    timeout: { after: P2D }
                    output: { as: '.[0]' }
              catch:
                errors: { with: { type: timeout } }
                do: [{ silence: { set: { isApproved: false, by: nobody } } }]
  - outcome:
      switch:
        - yes: { when: .isApproved, then: create }
        - no: { then: refuse }
  - refuse:
      call: mail.send
      with: { to: '${ $workflow.input.email }', about: We are sorry }
      output: { as: '{ status: "refused" }' }
      then: end
  - create:
      call: account.create
      with: { email: '${ $workflow.input.email }', approvedBy: '${ .by }' }
      output: { as: '{ status: "created", account: .id }' }
