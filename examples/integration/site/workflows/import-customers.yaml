# Downloads a CSV export, and stores its rows page by page.
document: { dsl: '1.0.3', namespace: office, name: import-customers, version: '1.0.0' }
do:
  - download:
      call: api.crm
      with: { method: get, path: /exports/customers.csv, output: file }
      export: { as: '{ file: ., after: null }' }
  - page:
      call: pawl.file.rows
      with: { file: '${ $context.file }', header: id, after: '${ $context.after }' }
      export: { as: '$context + { after, total }' }
  - store:
      call: sql.books
      with:
        statements:
          - sql: >-
              insert into customers (id, name, city)
              select id, name, city from json_populate_recordset(null::customers, $1)
              on conflict (id) do update set name = excluded.name, city = excluded.city
            parameters: [ '${ .rows }' ]
  - more:
      switch: [ { another: { when: $context.after != null, then: page } } ]
  - done: { set: { imported: '${ $context.total }' } }
