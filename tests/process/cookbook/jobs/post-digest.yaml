# Reads a service on a schedule, and posts to a chat whose URL is a secret.
document: { dsl: '1.0.3', namespace: office, name: post-digest, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
schedule: { cron: '0 8 1 1 *' }
do:
  - read: { call: api.crm, with: { method: get, path: /deals, query: { state: open } } }
  - post:
      call: api.chat
      with: { method: post, body: { text: '${ length } open deals: ${ map(.name) | join(", ") }' } }
