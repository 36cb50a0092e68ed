# Uses a session whose token may expire while the run waits.
document: { dsl: '1.0.3', namespace: office, name: reserve-stock, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - look: { call: api.erp, with: { method: get, path: /stock } }
  - approval:
      listen: { to: { one: { with: { type: approved }, correlate: {} } } }
      timeout: { after: P1D }
  - reserve: { call: api.erp, with: { method: post, path: /reservations, body: { sku: lamp } } }
