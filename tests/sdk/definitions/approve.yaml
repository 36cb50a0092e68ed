document: { dsl: '1.0.3', namespace: default, name: approve, version: '1.0.0' }
do:
  - ask:
      call: pawl.human
      with: { title: Agree, groups: [ finance ], show: { n: 1 }, form: { type: integer } }
