# Has a model classify the body of a webhook, and stores the class.
document: { dsl: '1.0.3', namespace: office, name: classify-ticket, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - classify:
      call: model.vision
      with:
        messages: [ { role: user, content: 'Classify: ${ .text }' } ]
        schema:
          type: object
          required: [ team ]
          properties: { team: { enum: [ sales, billing ] } }
  - store:
      call: sql.books
      with:
        statements:
          - sql: insert into tickets values ($1, $2)
            parameters: [ '${ $workflow.input.id }', '${ .value.team }' ]
