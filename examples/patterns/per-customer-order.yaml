# Adds a deposit to a balance. Start it with the account as the workflow ID, so that the deposits of
# one account run one at a time: pawl wf start per-customer-order --id account-7 --on-conflict queue
document: { dsl: '1.0.3', namespace: patterns, name: per-customer-order, version: '1.0.0' }
do:
  - read: { call: ledger.read, with: { account: '${ $workflow.input.account }' } }
  - write:
      call: ledger.write
      with:
        account: ${ $workflow.input.account }
        balance: ${ .balance + $workflow.input.amount }
