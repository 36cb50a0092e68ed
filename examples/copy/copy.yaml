# Copies the customers of the CRM to the database of the shipping service every night.
document:
  dsl: '1.0.3'
  namespace: shipping
  name: copy-customers
  version: '1.0.0'
  title: A nightly copy between two databases
  metadata:
    pawl:
      schedule: { timeZone: Europe/Berlin, overlap: skip, catchUp: PT6H }
schedule: { cron: '0 3 * * *' }
do:
  - batch:
      try:
        - copy:
            call: sql.shipping
            with:
              copy:
                from: crm
                query: select id, name, address from customers
                key: [ id ]
                rows: 10000
              into: { table: recipients, upsert: [ id ] }
              after: ${ $context.after }
            timeout: { after: PT10M }
      catch:
        retry: { delay: PT30S, limit: { attempt: { count: 20 } } }
      export: { as: '{ after, copied: ($context.copied + .rows) }' }
  - more:
      switch: [ { again: { when: .rows > 0, then: batch } } ]
  - report: { set: { copied: '${ $context.copied }' } }
