document: { dsl: '1.0.3', namespace: default, name: listen, version: '1.0.0' }
do:
  - signal:
      listen: { to: { one: { with: { type: signalled }, correlate: {} } } }
      export: { as: '{ signal: .[0] }' }
  - event:
      listen: { to: { one: { with: { type: published }, correlate: {} } } }
  - result:
      set: { signal: '${ $context.signal }', event: '${ .[0] }' }
