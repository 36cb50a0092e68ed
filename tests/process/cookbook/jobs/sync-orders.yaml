# Follows the Link headers of a list, and stores each page.
document: { dsl: '1.0.3', namespace: office, name: sync-orders, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - fetch:
      call: api.crm
      with: { method: get, path: '${ $context.next // "/orders" }', output: response }
      export:
        as: '{ next: ([ .headers.Link // "" | capture("<(?<url>[^>]+)>; rel=\"next\"").url ][0]) }'
  - store:
      call: sql.books
      with:
        statements:
          - sql: insert into orders select * from json_populate_recordset(null::orders, $1)
            parameters: [ '${ .content }' ]
  - more:
      switch: [ { another: { when: $context.next != null, then: fetch } } ]
