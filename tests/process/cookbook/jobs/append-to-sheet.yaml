# Appends a row to a Google sheet as a service account.
document: { dsl: '1.0.3', namespace: office, name: append-to-sheet, version: '1.0.0',
            metadata: { pawl: { defaults: safe } } }
do:
  - append:
      call: api.sheets
      with:
        method: post
        path: /spreadsheets/${ .sheet | @uri }/values/A1:append
        query: { valueInputOption: RAW }
        body: { values: [ [ '${ .name }', '${ .total }' ] ] }
