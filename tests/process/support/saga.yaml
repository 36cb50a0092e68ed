document: { dsl: '1.0.3', namespace: shop, name: saga, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
timeout: { after: PT10M }
do:
  - room: { call: room.book, with: {}, metadata: { pawl: { compensate: { call: room.cancel } } } }
  - car: { call: car.book, with: {}, metadata: { pawl: { compensate: { call: car.cancel } } } }
  - approve: { call: trip.approve, with: {} }
