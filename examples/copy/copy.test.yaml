definition: copy.yaml
scenarios:
  a batch is repeated while a database is down:
    steps:
      sql.shipping:
        - { output: { rows: 10000, after: [ '10000' ] } }
        - { error: communication, times: 2 }
        - { output: { rows: 7, after: [ '10007' ] } }
        - { output: { rows: 0, after: [ '10007' ] } }
    expect: { output: { copied: 10007 } }

  there are no customers:
    steps:
      sql.shipping: { output: { rows: 0, after: null } }
    expect: { output: { copied: 0 } }
