document: { dsl: '1.0.3', namespace: default, name: reply, version: '1.0.0' }
do:
  - open:
      listen: { to: { one: { with: { type: opened }, correlate: {} } } }
      export: { as: '{ first: .[0] }' }
  - ask: { listen: { to: { one: { with: { type: asked }, correlate: {} } } } }
  - answer: { call: pawl.reply, with: { both: '${ [$context.first, .[0]] }' } }
  - last: { listen: { to: { one: { with: { type: asked }, correlate: {} } } } }
