document:
  dsl: '1.0.3'
  namespace: default
  name: order
  version: '1.0.0'
do:
  - reserve:
      call: reserve
      with: { item: '${ $workflow.input.item }' }
      metadata:
        pawl: { compensate: { call: release, with: { item: '${ $workflow.input.item }' } } }
  - charge:
      call: charge
      with: { amount: '${ $workflow.input.amount }' }
      metadata:
        pawl:
          attemptTimeout: PT30S
          compensate: { call: refund, with: { amount: '${ $workflow.input.amount }' } }
  - approval:
      if: ${ $workflow.input.amount > 40 }
      try:
        - answer:
            listen: { to: { one: { with: { type: approved } } } }
            metadata: { pawl: { signalsOnly: true } }
            timeout: { after: P2D }
      catch:
        errors: { with: { type: timeout } }
        do: [ expire: { set: { expired: true } } ]
  - undo: { if: '${ . == {expired: true} }', call: pawl.compensate, then: end }
  - ship:
      call: ship
      with: { address: '${ $workflow.input.address }' }
      metadata: { pawl: { commit: workflow } }
