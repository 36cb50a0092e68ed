namespaces:
  office:
    definitions: [ workflows ]
    resources:
      api:
        crm: { url: https://crm.example.com/v2, key: { env: CRM_KEY } }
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
          start: { definition: read-receipt }
        - path: /archive
          verify: { scheme: token, secret: { env: UPLOAD_TOKEN } }
          body: file
          maxBodySize: 32MiB
          start: { definition: archive-file }
          await: 30s
