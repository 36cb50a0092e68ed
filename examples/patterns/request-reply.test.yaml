definition: request-reply.yaml
scenarios:
  an order that has not shipped is cancelled:
    events: [{ after: PT1H, reply: true, with: { type: cancel } }]
    expect: { replies: [{ accepted: true }], output: cancel }

  a shipped order rejects every request, and continues:
    events:
      - { after: PT1H, with: { type: shipped } }
      - { after: PT2H, reply: true, with: { type: cancel } }
      - { after: PT3H, reply: true, with: { type: cancel } }
      - { after: PT4H, with: { type: paid } }
    expect: { replies: [{ accepted: false }, { accepted: false }], output: paid }

  an event that asks for no reply gets none:
    events: [{ after: PT1H, with: { type: cancel } }]
    expect: { replies: [], output: cancel }
