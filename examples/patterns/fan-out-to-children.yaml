# Splits a large job into pages, each with a history of its own. A cancel reaches every child.
document: { dsl: '1.0.3', namespace: patterns, name: fan-out-to-children, version: '1.0.0' }
do:
  - pages:
      for: { each: offset, in: '[range(0; .count; 1000)]' }
      metadata: { pawl: { concurrency: 10, collect: '.failed[]' } }
      do:
        - list: { call: orders.list, with: { offset: '${ $offset }', limit: 1000 } }
        - bill:
            run: { workflow: { namespace: patterns, name: fan-out, version: '1.0.0' } }
  - report: { set: { failed: '${ . }' } }
