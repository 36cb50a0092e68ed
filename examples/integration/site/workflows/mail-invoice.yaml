# Has a service render an invoice as a PDF document, and mails it.
document: { dsl: '1.0.3', namespace: office, name: mail-invoice, version: '1.0.0' }
do:
  - render:
      call: api.renderer
      with:
        method: post
        path: /forms/chromium/convert/html
        files:
          files:
            name: index.html
            type: text/html
            text: <h1>Invoice ${ .number | @html }</h1><p>Total ${ .total | @html }</p>
        output: file
        repeatable: true # rendering changes nothing
      output: { as: '. + { name: "Invoice \($workflow.input.number).pdf" }' }
  - send:
      call: mail.office
      with:
        to: ${ $workflow.input.to }
        subject: Invoice ${ $workflow.input.number }
        text: Your invoice is attached.
        attachments: [ '${ . }' ]
      metadata: { pawl: { atMostOnce: true } }
