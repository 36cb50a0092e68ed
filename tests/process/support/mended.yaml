# The second step fails until somebody has mended what it needs.
document: { dsl: '1.0.3', namespace: shop, name: mended, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - book: { call: room.book, metadata: { pawl: { compensate: { call: room.cancel } } } }
  - approve: { call: trip.approve }
