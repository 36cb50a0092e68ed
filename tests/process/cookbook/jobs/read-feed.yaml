# Stores the items of an RSS feed.
document: { dsl: '1.0.3', namespace: office, name: read-feed, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - read:
      call: api.crm
      with: { method: get, path: /feed, output: xml }
      output: { as: '[ .rss.channel.item // empty ] | flatten | map({ title, link })' }
  - store:
      call: sql.books
      with:
        statements:
          - sql: >-
              insert into news select * from json_populate_recordset(null::news, $1)
              on conflict do nothing
            parameters: [ '${ . }' ]
