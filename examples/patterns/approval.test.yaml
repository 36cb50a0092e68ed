definition: approval.yaml
steps:
  team.remind: { output: {} }
scenarios:
  approved in time:
    input: { order: o-7, total: 40 }
    steps:
      approve: { output: { approved: true }, after: PT1H }
    expect: { output: { approved: true, by: approver } }
  escalated after two reminders:
    input: { order: o-7, total: 40 }
    steps:
      approve: { output: { approved: true }, after: P5D }
      escalate: { output: { approved: false }, after: P4D }
    expect: { output: { approved: false, by: approver } }
  a failed reminder leaves the task open:
    input: { order: o-7, total: 40 }
    steps:
      team.remind: { error: communication }
      approve: { output: { approved: true }, after: PT50H }
    expect: { output: { approved: true, by: approver } }
