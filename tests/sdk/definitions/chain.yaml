# Three steps. The result holds the fence under which each one completed. The input may name a file
# for which one of the first two waits.
document: { dsl: '1.0.3', namespace: default, name: chain, version: '1.0.0' }
do:
  - first:
      call: hold
      with: { until: '${ $workflow.input.first // "/" }' }
      export: { as: '{ first: .fence }' }
  - guard:
      try:
        - once:
            call: hold
            with: { until: '${ $workflow.input.once // "/" }' }
            metadata: { pawl: { atMostOnce: true } }
      catch:
        errors: { with: { type: outcome-unknown } }
        do:
          - unknown: { set: { fence: unknown } }
      export: { as: '$context + { once: .fence }' }
  - last:
      call: record
      with: { sleepMs: 50 }
      metadata: { pawl: { harmless: true } }
  - result:
      set: '${ $context + { last: .fence } }'
