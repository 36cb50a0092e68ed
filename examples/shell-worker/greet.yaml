document:
  dsl: '1.0.3'
  namespace: default
  name: greet
  version: '1.0.0'
do:
  - greet:
      call: greet
      with: { name: '${ .name }' }
