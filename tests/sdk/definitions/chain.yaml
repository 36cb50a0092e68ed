# Three steps. The result holds the fence under which each one completed.
document: { dsl: '1.0.3', namespace: default, name: chain, version: '1.0.0' }
do:
  - first:
      call: record
      with: { sleepMs: 20 }
      export: { as: '{ first: .fence }' }
  - guard:
      try:
        - once:
            call: record
            with: { sleepMs: 100 }
            metadata: { pawl: { atMostOnce: true } }
      catch:
        errors: { with: { type: outcome-unknown } }
        do:
          - unknown: { set: { fence: unknown } }
      export: { as: '$context + { once: .fence }' }
  - last:
      call: record
      with: { sleepMs: 0 }
  - result:
      set: '${ $context + { last: .fence } }'
