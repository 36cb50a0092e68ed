# Counts the stock once a minute, and reports it.
document:
  dsl: '1.0.3'
  namespace: shop
  name: restock
  version: '1.1.0'
  title: A scheduled stock count
  metadata: { pawl: { schedule: { overlap: skip } } }
schedule: { every: { minutes: 1 } }
do:
  - count:
      call: inventory.count
  - report:
      call: mail.send
      with: { to: purchasing, subject: Stock report }
      metadata: { pawl: { atMostOnce: false } }
