definition: working-days.yaml
steps:
  customer.call: { output: '${ .at }' }
scenarios:
  the next day in Berlin, where midnight has passed:
    now: '2027-01-04T23:30:00Z'
    expect: { output: Wed 2027-01-06 09:00, took: PT32H30M }

  over Easter, when summer time starts:
    now: '2027-03-25T08:00:00Z'
    input: { holidays: [ '2027-03-26', '2027-03-29' ] }
    expect: { output: Tue 2027-03-30 09:00, took: P4DT23H }
