# Sends a reminder each day until an invoice is paid or its deadline has come.
document: { dsl: '1.0.3', namespace: patterns, name: reminders, version: '1.0.0' }
do:
  - race:
      fork:
        compete: true
        branches:
          - payment:
              listen: { to: { one: { with: { type: invoice.paid, subject: '${ .invoice }' } } } }
              output: { as: { stage: paid } }
          - deadline: { wait: '${ .deadline }', output: { as: { stage: overdue } } }
          - reminders:
              do:
                - day: { wait: P1D }
                - remind: { call: mail.remind, output: { as: $input }, then: day }
      timeout: { after: P90D }
  - mark: { call: pawl.attributes, with: { stage: '${ .stage }' } }
