definition: order.yaml
scenarios:
  paid:
    input: { amount: 4200 }
    events: [ { after: PT5M, with: { type: paid, data: { amount: 4200 } } } ]
    expect: { output: { status: paid } }
  never paid:
    input: { amount: 4200 }
    expect: { output: { status: expired } }
