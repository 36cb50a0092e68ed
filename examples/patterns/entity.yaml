# An account as a long-lived entity. Send it deposits with: wf signal ID deposited --start entity
# A run holds the balance, and stores it after a day without deposits; the next signal reloads it.
document: { dsl: '1.0.3', namespace: patterns, name: entity, version: '1.0.0' }
do:
  - load:
      call: ledger.load
      with: { account: '${ .account }' }
      export: { as: '{ balance }' }
  - serve:
      try:
        - next:
            listen: { to: { one: { with: { type: deposited } } } }
            metadata: { pawl: { signalsOnly: true } }
            timeout: { after: P1D }
            export: { as: '{ balance: ($context.balance + .[0].amount) }' }
            then: next
      catch: { errors: { with: { status: 408 } } }
  - store:
      call: ledger.store
      with: { account: '${ $workflow.input.account }', balance: '${ $context.balance }' }
