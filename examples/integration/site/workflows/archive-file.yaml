# Puts the body of a webhook into an S3 bucket, and answers with its key.
document: { dsl: '1.0.3', namespace: office, name: archive-file, version: '1.0.0' }
do:
  - put:
      call: api.archive
      with: { method: put, path: '/${ .sha256 | @uri }/${ .name | @uri }', file: '${ . }' }
  - answer: { set: { key: '${ $workflow.input.sha256 }/${ $workflow.input.name }' } }
