document:
  dsl: '1.0.3'
  namespace: default
  name: hello
  version: '1.0.0'
do:
  - greet:
      call: greet
      with: { name: '${ .name }' }
  - rest:
      wait: PT1S
  - leave:
      set: { said: '${ .greeting }' }
