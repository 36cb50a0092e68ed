document: { dsl: '1.0.3', namespace: default, name: caught, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - guard:
      try:
        - step: { call: fail }
      catch:
        errors: { with: { type: https://example.com/declined, status: 402 } }
        retry: { limit: { attempt: { count: 2 } } }
        do:
          - recover: { set: '${ $error }' }
