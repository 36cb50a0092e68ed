# Definitions for test_import.py, one document each.
document: { dsl: '1.0.3', namespace: shop, name: plain, version: '1.0.0' }
use:
  functions:
    lookup: { call: echo, with: { item: '${ .item }' } }
do:
  - look: { call: lookup }
  - judge:
      if: .item == "bad"
      raise: { error: { type: 'https://example.com/errors/bad', status: 400, title: 400 } }
---
document: { dsl: '1.0.3', namespace: shop, name: ready, version: '1.0.0' }
do:
  - first: { set: { from: shop } }
  - second: { call: later }
---
document: { dsl: '1.0.3', namespace: other, name: ready, version: '1.0.0' }
do:
  - first: { set: { from: other } }
  - second: { call: later }
---
document: { dsl: '1.0.3', namespace: shop, name: assigned, version: '1.0.0' }
do:
  - work: { call: stuck, with: { resumed: true } }
---
document: { dsl: '1.0.3', namespace: shop, name: sleep, version: '1.0.0' }
do:
  - doze: { wait: '${ .duration }' }
  - wake: { set: { awake: true } }
---
# In format 4 this catch continues when its retries run out, and `.` in `when` is the try's input.
document: { dsl: '1.0.3', namespace: shop, name: retry, version: '1.0.0' }
do:
  - attempt:
      try:
        - work: { call: fail }
      catch:
        when: .retries
        retry:
          when: .retries
          delay: '${ .delay }'
          limit: { attempt: { count: 1 } }
  - after: { set: { continued: true } }
---
# Format 4 accepted a jitter with its bounds reversed, and ignored the conditions of a compensation.
document: { dsl: '1.0.3', namespace: shop, name: saga, version: '1.0.0' }
do:
  - trip:
      try:
        - room:
            call: echo
            metadata: { pawl: { compensate: { call: later, with: { undo: room } } } }
        - car:
            call: echo
            metadata:
              pawl:
                compensate:
                  call: second.try
                  retry:
                    when: 'false'
                    jitter: { from: { milliseconds: 2 }, to: { milliseconds: 1 } }
                    limit: { attempt: { count: 1 } }
        - pay: { call: fail }
      catch:
        do:
          - undo: { call: pawl.compensate }
          - done: { set: { compensated: true } }
---
document: { dsl: '1.0.3', namespace: shop, name: incident, version: '1.0.0' }
do:
  - trip:
      try:
        - room:
            call: echo
            metadata:
              pawl: { compensate: { call: broken, retry: { limit: { attempt: { count: 0 } } } } }
        - pay: { call: fail }
      catch:
        do:
          - undo: { call: pawl.compensate }
          - done: { set: { compensated: true } }
