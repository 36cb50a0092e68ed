document: { dsl: '1.0.3', namespace: default, name: order, version: '1.0.0' }
do:
  - reserve:
      call: reserve
      metadata: { pawl: { compensate: { call: release, with: { item: '${ .item }' } } } }
  - pay:
      try:
        - charge:
            call: charge
            with: { item: '${ .item }', amount: '${ .amount }', address: '${ .address }' }
            metadata: { pawl: { compensate: { call: refund, with: { amount: '${ .amount }' } } } }
            timeout: { after: PT1M }
      catch:
        errors: { with: { type: communication } }
        retry: { delay: PT1S, limit: { attempt: { count: 3 } } }
  - approval:
      listen: { to: { one: { with: { type: approved }, correlate: {} } } }
      metadata: { pawl: { since: run } }
      output: { as: $input }
      timeout: { after: P2D }
  - ship:
      call: ship
      with: { address: '${ .address }' }
timeout: { after: P7D }
