# Reads a list page by page, and stores each page before it asks for the next.
document: { dsl: '1.0.3', namespace: patterns, name: pagination, version: '1.0.0' }
do:
  - fetch:
      call: crm.list
      with: { cursor: '${ $context.cursor }' }
      export: { as: '{ cursor: .next, count: ($context.count + (.items | length)) }' }
      timeout: { after: PT1M }
  - store:
      call: db.store
      with: { items: '${ .items }' }
      timeout: { after: PT1M }
  - more:
      switch: [ { another: { when: $context.cursor != null, then: fetch } } ]
  - total: { set: { count: '${ $context.count }' } }
