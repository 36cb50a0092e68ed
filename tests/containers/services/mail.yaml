mail:
  office: { url: 'smtps://127.0.0.1:1', from: shop@example.com }
