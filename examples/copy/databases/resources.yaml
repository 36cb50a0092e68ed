sql:
  crm: { url: { env: CRM_URL } }
  shipping: { url: { env: SHIPPING_URL } }
