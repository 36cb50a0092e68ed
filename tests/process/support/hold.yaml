# One step, whose worker takes as long as it likes.
document:
  dsl: '1.0.3'
  namespace: shop
  name: hold
  version: '1.0.0'
do:
  - charge:
      call: payment.charge
      with: { card: '${ .card // "4000" }', amount: '${ .amount // 1 }' }
