# A saga: reserve, charge and ask the warehouse to pick. A failure undoes the earlier steps.
document:
  dsl: '1.0.3'
  namespace: pipeline
  name: order
  version: '1.0.0'
do:
  - fulfil:
      try:
        - reserve:
            call: stock.reserve
            with: { order: '${ .id }', item: '${ .item }' }
            metadata:
              pawl:
                compensate: { call: stock.release, with: { order: '${ $workflow.input.id }' } }
        - charge:
            call: payment.charge
            with: { order: '${ $workflow.input.id }', card: '${ $workflow.input.card }' }
            metadata:
              pawl:
                compensate: { call: payment.refund, with: { order: '${ $workflow.input.id }' } }
            export: { as: '{ payment }' }
        - pick:
            call: asyncapi
            with:
              document: { endpoint: 'https://example.com/warehouse.yaml' }
              operation: requestPick
              message:
                payload: { order: '${ $workflow.input.id }', item: '${ $workflow.input.item }' }
        - confirm:
            emit:
              event:
                with:
                  type: order.confirmed
                  data: { order: '${ $workflow.input.id }', payment: '${ $context.payment }' }
      catch:
        do:
          - undo: { call: pawl.compensate }
          - reject:
              emit:
                event:
                  with:
                    type: order.rejected
                    data: { order: '${ $workflow.input.id }', reason: '${ $error.detail }' }
