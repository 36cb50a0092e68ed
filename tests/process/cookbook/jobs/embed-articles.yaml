# Stores an embedding for each text, in batches whose vectors fit into a value.
document: { dsl: '1.0.3', namespace: office, name: embed-articles, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - batches:
      for: { each: batch, in: '[ range(0; .texts | length; 20) as $at | .texts[$at:$at + 20] ]' }
      do:
        - embed:
            call: api.embeddings
            with:
              method: post
              path: /embeddings
              body: { model: small, input: '${ $batch }' }
              repeatable: true
        - store:
            call: sql.books
            with:
              statements:
                - sql: >-
                    insert into articles
                    select * from json_populate_recordset(null::articles, $1)
                  parameters:
                    - '${ .data | map({ text: $batch[.index], embedding }) }'
