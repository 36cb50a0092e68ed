# Synchronises a customer once after a burst of changes.
document: { dsl: '1.0.3', namespace: patterns, name: debounce, version: '1.0.0' }
do:
  - changes:
      listen: { to: { any: [ { with: { type: customer.changed } } ] } }
      metadata: { pawl: { signalsOnly: true, gather: { quiet: PT2S, max: PT5S, count: 100 } } }
      timeout: { after: P1D }
  - push:
      call: crm.sync
      with: { customer: '${ $workflow.input.customer }', fields: '${ add }' }
