document:
  dsl: '1.0.3'
  namespace: shop
  name: convert
  version: '1.0.0'
  metadata: { pawl: { defaults: safe, runLimit: { key: .team, each: { running: 1 } } } }
do:
  - open:
      call: book
      with: { account: '${ $workflow.input.team }', entry: '${ "open " + $workflow.workflowId }' }
  - go: { listen: { to: { one: { with: { type: go }, correlate: {} } } } }
  - close:
      call: book
      with: { account: '${ $workflow.input.team }', entry: '${ "close " + $workflow.workflowId }' }
