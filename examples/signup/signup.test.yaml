# What becomes of a sign-up. To play it: pawl def test examples/signup/signup.test.yaml
definition: signup.yaml
steps:
  account.create: { output: { id: 17 } }
  mail.send: { output: null }
scenarios:
  approved within the hour:
    input: { email: ada@example.com }
    events:
      - after: PT50M
        with: { type: signup.decided, data: { email: ada@example.com, isApproved: true, by: bo } }
    expect:
      output: { status: created, account: 17 }

  approved after the reminder:
    input: { email: ada@example.com }
    events:
      - after: PT30H
        with: { type: signup.decided, data: { email: ada@example.com, isApproved: true, by: bo } }
    expect:
      path: [ask, approval, remind, answer, outcome, create]
      output: { status: created, account: 17 }

  an answer for another one:
    input: { email: ada@example.com }
    events:
      - after: PT1H
        with: { type: signup.decided, data: { email: eve@example.com, isApproved: true, by: bo } }
      - after: PT2H
        with: { type: signup.decided, data: { email: ada@example.com, isApproved: false, by: bo } }
    expect:
      output: { status: refused }

  a decision on an earlier sign-up:
    input: { email: ada@example.com }
    events:
      - beforeStart: true
        with: { type: signup.decided, data: { email: ada@example.com, isApproved: false, by: bo } }
      - after: PT50M
        with: { type: signup.decided, data: { email: ada@example.com, isApproved: true, by: bo } }
    expect:
      output: { status: created, account: 17 }

  nobody answers:
    input: { email: ada@example.com }
    expect:
      output: { status: refused }
      took: P3D
