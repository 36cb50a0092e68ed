# The child workflow of a refund.
document:
  dsl: '1.0.3'
  namespace: shop
  name: receipt
  version: '1.0.0'
  title: A receipt by mail
do:
  - send:
      call: mail.send
      with: { to: '${ .customer }', subject: Your refund }
      metadata: { pawl: { atMostOnce: false } }
