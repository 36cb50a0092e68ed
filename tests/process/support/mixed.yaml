# A bit of everything: a loop, a wait, retries, and a step that may run at most once, told apart
# when its outcome is unknown.
document:
  dsl: '1.0.3'
  metadata: { pawl: { defaults: standard } }
  namespace: default
  name: mixed
  version: '1.0.0'
do:
  - begin: { set: { n: 0 } }
  - count:
      call: mixed.count
      with: { n: '${ .n }' }
  - again:
      switch:
        - more: { when: .n < 4, then: count }
        - enough: { then: rest }
  - rest: { wait: { milliseconds: 50 } }
  - unsteady:
      try:
        - flaky: { call: mixed.flaky, with: { n: '${ .n }' } }
      catch:
        retry: { delay: { milliseconds: 100 }, limit: { attempt: { count: 50 } } }
  - once:
      try:
        - careful:
            call: mixed.once
            with: { n: '${ .n }' }
            metadata: { pawl: { atMostOnce: true } }
      catch:
        errors: { with: { type: https://pawl.dev/errors/outcome-unknown } }
        do:
          - unknown: { set: { n: 6, unknown: true } }
