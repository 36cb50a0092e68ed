# Waits for an event about what it is about, and then for a word of its own.
document: { dsl: '1.0.3', namespace: shop, name: hear, version: '1.0.0' }
do:
  - paid:
      listen:
        to:
          one:
            with: { type: order.paid }
            correlate: { order: { from: .data.order, expect: '${ .order }' } }
  - approved: { listen: { to: { one: { with: { type: approved }, correlate: {} } },
              read: envelope } }
  - tell: { set: { by: '${ .[0].subject }', as: '${ .[0].id }' } }
