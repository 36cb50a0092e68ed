# Mails the result of a query as a CSV file, every Monday.
document: { dsl: '1.0.3', namespace: office, name: mail-report, version: '1.0.0' }
schedule: { cron: '0 6 * * 1' }
do:
  - query:
      call: sql.books
      with:
        readOnly: true
        statements:
          - sql: select city, count(*) as customers from customers group by city order by city
  - send:
      call: mail.office
      with:
        to: sales@example.com
        subject: Customers by city
        text: The weekly report is attached.
        attachments:
          - { name: cities.csv, rows: '${ .results[0].rows }', columns: [ city, customers ] }
      metadata: { pawl: { atMostOnce: false } }
