# Definitions for several tests, one document each. Their timers outlast the stored samples.
document: { dsl: '1.0.3', namespace: shop, name: hold, version: '1.0.0' }
do:
  - room: { call: echo, metadata: { pawl: { compensate: { call: echo } } } }
  - charge: { call: later, with: { amount: 1 } }
---
document: { dsl: '1.0.3', namespace: shop, name: quick, version: '1.0.0' }
do:
  - work: { call: echo }
---
document: { dsl: '1.0.3', namespace: shop, name: bad, version: '1.0.0' }
do:
  - stop: { raise: { error: { type: 'https://example.com/errors/bad', status: 400 } } }
---
document: { dsl: '1.0.3', namespace: shop, name: sleep, version: '1.0.0' }
do:
  - doze: { wait: P36500D }
---
document: { dsl: '1.0.3', namespace: shop, name: hear, version: '1.0.0' }
do:
  - approved: { listen: { to: { one: { with: { type: approved }, correlate: {} } } } }
---
document: { dsl: '1.0.3', namespace: shop, name: ask, version: '1.0.0' }
do:
  - pay:
      try:
        - stop: { raise: { error: { type: 'https://example.com/errors/bad', status: 400 } } }
      catch: { retry: { limit: { attempt: { count: 0 } } } }
      metadata: { pawl: { onFault: pause } }
---
document: { dsl: '1.0.3', namespace: shop, name: parent, version: '1.0.0' }
do:
  - both:
      fork:
        branches:
          - child: { run: { workflow: { namespace: shop, name: hold, version: '1.0.0' } } }
          - own: { call: later }
---
document: { dsl: '1.0.3', namespace: shop, name: report, version: '1.0.0' }
schedule: { every: { days: 36500 } }
do:
  - write: { set: { written: true } }
