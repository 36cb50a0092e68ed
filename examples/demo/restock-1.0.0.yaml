# Counts the stock once a minute.
document:
  dsl: '1.0.3'
  namespace: shop
  name: restock
  version: '1.0.0'
  title: A scheduled stock count
  metadata: { pawl: { schedule: { overlap: skip } } }
schedule: { every: { minutes: 1 } }
do:
  - count:
      call: inventory.count
      timeout: { after: PT30S }
