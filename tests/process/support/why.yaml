# A place to wait for each reason that there is.
document: { dsl: '1.0.3', namespace: shop, name: why, version: '1.0.0',
  metadata: {pawl: {defaults: standard}}}
do:
  - which:
      switch:
        - time: { when: .at == "time", then: rest }
        - retry: { when: .at == "retry", then: again }
        - undo: { when: .at == "undo", then: trip }
  - charge: { call: payment.charge, with: {}, then: end }
  - rest: { wait: PT1H, then: end }
  - again:
      try:
        - fail: { raise: { error: { type: communication, status: 503, detail: no route to bank } } }
      catch: { retry: { delay: PT1H, limit: { attempt: { count: 3 } } } }
      then: end
  - trip:
      try:
        - book:
            call: room.book
            metadata:
              pawl:
                compensate: { call: room.cancel, retry: { limit: { attempt: { count: 0 } } } }
        - no: { raise: { error: { type: validation, status: 400 } } }
      catch:
        do:
          - undo: { call: pawl.compensate }
