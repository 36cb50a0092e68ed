document: { dsl: '1.0.3', namespace: shop, name: sale, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - charge:
      call: book
      with: { account: '${ $workflow.input }', entry: charge }
      metadata:
        pawl:
          compensate: { call: book, with: { account: '${ $workflow.input }', entry: refund } }
  - ship: { call: ship, metadata: { pawl: { commit: workflow } } }
  - go: { listen: { to: { one: { with: { type: go }, correlate: {} } } } }
  - invoice: { call: book, with: { account: '${ $workflow.input }', entry: invoice } }
---
document: { dsl: '1.0.3', namespace: shop, name: shipment, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - ship: { call: ship, metadata: { pawl: { commit: workflow } } }
---
document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - charge:
      call: book
      with: { account: '${ $workflow.input }', entry: charge }
      metadata:
        pawl:
          compensate: { call: book, with: { account: '${ $workflow.input }', entry: refund } }
  - ship:
      run: { workflow: { namespace: shop, name: shipment, version: '1.0.0' } }
      metadata: { pawl: { commit: workflow } }
  - invoice: { call: book, with: { account: '${ $workflow.input }', entry: invoice } }
---
document: { dsl: '1.0.3', namespace: shop, name: basket, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - charge:
      call: book
      with: { account: '${ $workflow.input }', entry: charge }
      metadata:
        pawl:
          compensate: { call: book, with: { account: '${ $workflow.input }', entry: refund } }
  - final: { call: pawl.commit }
  - wrap:
      call: book
      with: { account: '${ $workflow.input }', entry: wrap }
      metadata:
        pawl:
          compensate: { call: book, with: { account: '${ $workflow.input }', entry: unwrap } }
  - go: { listen: { to: { one: { with: { type: go }, correlate: {} } } } }
