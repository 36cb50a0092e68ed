# Reads a list page by page, and stores each page before it asks for the next.
document: { dsl: '1.0.3', namespace: patterns, name: pagination, version: '1.0.0' }
do:
  - fetch:
      call: crm.list
      with: { cursor: '${ $context.cursor }' }
      export: { as: '{ cursor: .next, count: ($context.count + (.items | length)) }' }
  - store: { call: db.store, with: { items: '${ .items }' } }
  - more:
      switch: [ { another: { when: $context.cursor | length > 0, then: fetch } } ]
  - total: { set: { count: '${ $context.count }' } }
