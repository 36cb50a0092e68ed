document: { dsl: '1.0.3', namespace: shop, name: pay, version: '1.0.0' }
do:
  - go: { listen: { to: { one: { with: { type: go } } } } }
  - pay: { call: http, with: { method: post, endpoint: '${ .[0] }', body: { amount: 5 } } }
---
document: { dsl: '1.0.3', namespace: shop, name: job, version: '1.0.0' }
do:
  - work: { call: work, with: { account: '${ $workflow.input }', entry: work } }
---
document: { dsl: '1.0.3', namespace: shop, name: refund, version: '1.0.0' }
do:
  - attempt:
      try:
        - job: { run: { workflow: { namespace: shop, name: job, version: '1.0.0' } } }
      catch:
        do:
          - refund: { call: book, with: { account: '${ $workflow.input }', entry: refund } }
---
document: { dsl: '1.0.3', namespace: shop, name: retry, version: '1.0.0' }
do:
  - attempt:
      try:
        - job: { run: { workflow: { namespace: shop, name: job, version: '1.0.0' } } }
      catch: { retry: { delay: PT0.01S, limit: { attempt: { count: 2 } } } }
