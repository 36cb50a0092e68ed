in:
  - path: /payments
    verify: { scheme: token, secret: { env: WEBHOOK_SECRET } }
    event: { type: paid, data: '${ . }', requestId: '${ $delivery.id }' }
