# Answers a webhook with a price.
document: { dsl: '1.0.3', namespace: office, name: quote, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - price: { call: api.crm, with: { method: get, path: /prices, query: { sku: '${ .sku }' } } }
  - answer: { set: { total: '${ .price * $workflow.input.count }' } }
