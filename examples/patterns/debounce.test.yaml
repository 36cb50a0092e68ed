definition: debounce.yaml
steps:
  crm.sync: { output: '${ .fields }' }
scenarios:
  a burst is pushed once:
    input: { customer: c-1 }
    events:
      - { after: PT10S, with: { type: customer.changed, subject: c-1, data: { name: Ad } } }
      - { after: PT11S, with: { type: customer.changed, subject: c-1, data: { name: Ada } } }
      - { after: PT12S, with: { type: customer.changed, subject: c-2, data: { name: Bo } } }
    expect: { path: [ changes, push ], output: { name: Ada }, took: PT13S }

  a steady stream is pushed at the maximum:
    input: { customer: c-1 }
    events:
      - { after: PT1S, with: { type: customer.changed, subject: c-1, data: { n: 1 } } }
      - { after: PT2.5S, with: { type: customer.changed, subject: c-1, data: { n: 2 } } }
      - { after: PT4S, with: { type: customer.changed, subject: c-1, data: { n: 3 } } }
      - { after: PT5.5S, with: { type: customer.changed, subject: c-1, data: { n: 4 } } }
      - { after: PT7S, with: { type: customer.changed, subject: c-1, data: { n: 5 } } }
    expect: { output: { n: 4 }, took: PT6S }
