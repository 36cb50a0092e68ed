namespaces:
  office:
    definitions: [ workflows ]
    resources:
      api:
        # A variable is a secret unless it is public. Responses may then link to this address.
        crm: { url: { env: CRM_URL, public: true }, key: { env: CRM_KEY } }
        renderer: { url: https://gotenberg.example.com }
        archive:
          url: https://archive.example.com
          aws:
            region: eu-west-1
            service: s3
            accessKeyId: { env: AWS_ACCESS_KEY_ID }
            secretAccessKey: { env: AWS_SECRET_ACCESS_KEY }
      mail:
        office: { url: 'smtp://mail.example.com:587', from: office@example.com }
      model:
        vision: { url: https://models.example.com/v1, model: vision }
      sql:
        books: { url: { env: BOOKS_URL } }
    webhooks:
      in:
        - path: /receipts
          verify: { scheme: token, secret: { env: UPLOAD_TOKEN } }
          body: multipart
          maxBodySize: 20MiB
          start: { definition: read-receipt, requestId: '${ $delivery.id }' }
        - path: /archive
          verify: { scheme: token, secret: { env: UPLOAD_TOKEN } }
          body: file
          maxBodySize: 32MiB
          # Equal bytes under another name are another delivery.
          start: { definition: archive-file, requestId: '${ $delivery.id } ${ .name }' }
          await: 30s
