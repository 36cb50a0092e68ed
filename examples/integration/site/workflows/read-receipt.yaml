# Asks a model for the fields of an uploaded receipt, and books them.
document: { dsl: '1.0.3', namespace: office, name: read-receipt, version: '1.0.0' }
do:
  - extract:
      call: model.vision
      with:
        messages: [ { role: user, content: Give the vendor and the total of this receipt. } ]
        files: [ '${ .receipt }' ]
        schema:
          type: object
          required: [ vendor, total ]
          properties: { vendor: { type: string }, total: { type: number } }
  - book:
      call: sql.books
      with:
        statements:
          - sql: insert into receipts values ($1, $2, $3) on conflict do nothing
            parameters:
              - ${ $workflow.input.receipt.sha256 }
              - ${ .value.vendor }
              - ${ .value.total }
