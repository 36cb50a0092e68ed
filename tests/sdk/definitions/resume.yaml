document: { dsl: '1.0.3', namespace: default, name: resume, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - guard:
      try:
        - step: { call: resume }
      catch:
        retry: { limit: { attempt: { count: 1 } } }
