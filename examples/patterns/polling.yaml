# Asks for the state of a job every 30 seconds, for at most an hour.
document: { dsl: '1.0.3', namespace: patterns, name: polling, version: '1.0.0' }
do:
  - submit: { call: job.submit, export: { as: '{ job: .id }' } }
  - poll:
      timeout: { after: PT1H }
      do:
        - check: { call: job.status, with: { id: '${ $context.job }' } }
        - finished:
            switch: [ { done: { when: '.state | IN("done", "failed")', then: exit } } ]
        - pause: { wait: PT30S, then: check }
