# Every key that pawl takes, so that linter_test.py can try what else is taken there.
document:
  dsl: '1.0.3'
  namespace: test
  name: every-key
  version: '1.0.0'
  title: Every key
  summary: What the language has and pawl runs
  tags: { for: tests }
  metadata: { pawl: { attributes: { customer: '${ .customer }' }, onFault: compensate,
                      priority: '${ .priority }',
                      limits: { http: { running: 2, rate: 5/s, burst: 2, key: .endpoint,
                                        each: { running: 1 }, keys: { a: { weight: 2 } },
                                        breaker: { failures: 50%, least: 4, probes: 2, window: 9s,
                                                   wait: 5s, slow: 1s, errors: [timeout] } } },
                      onSet: [ $context + . ],
                      onMigrate: { required: [ $context.a ], optional: [ $context.b ],
                                   updates: [ { title: A, as: .a = 1, approved: .b } ] },
                      runLimit: { running: 9, key: .a, each: { runningFrom: .b },
                                  keys: { a: { running: 2, weight: 2 } } },
                      runBy: [ other ], tool: true, request: { title: An order, outcome: [] },
                      steps: { stock.look: { input: true, output: true } },
                      schedule: { timeZone: UTC, overlap: skip, catchUp: PT1M, input: { a: 1 } } } }
schedule: { every: PT1H }
input: { from: '{ customer: .customer, items: .items }' }
use:
  errors:
    missing:
      type: https://example.com/errors/missing
      status: 404
      title: Missing
      detail: Nobody has it
      instance: /do/0/look
  functions:
    look: { call: stock.look, with: { store: north } }
    rest:
      input: { schema: { document: { type: object } } }
      do: [ { rest: { wait: PT1S } } ]
  catalogs:
    ours: { endpoint: { uri: https://example.com/catalog, authentication: { use: named } } }
  retries:
    patient:
      when: .status >= 500
      exceptWhen: .status == 501
      delay: { days: 0, hours: 0, minutes: 0, seconds: 1, milliseconds: 500 }
      backoff: { exponential: { factor: 2, maxDelay: PT1M } }
      limit: { attempt: { count: 3, duration: PT10S }, duration: PT1H }
      jitter: { from: PT0S, to: PT1S }
  timeouts:
    short: { after: PT30S }
  secrets: [ account, key ]
  authentications:
    named: { basic: { username: '${ .user }', password: '${ $secrets.key }' } }
    secret: { digest: { use: account } }
    token: { bearer: { token: '${ $secrets.key }' } }
    granted:
      oauth2:
        authority: https://example.com/{realm}
        endpoints: { token: /token, revocation: /revoke, introspection: /introspect }
        grant: client_credentials
        client: { id: me, secret: a, assertion: b, authentication: client_secret_post }
        request: { encoding: application/json }
        issuers: [ a ]
        scopes: [ b ]
        audiences: [ c ]
        username: me
        password: '${ .password }'
        subject: { token: a, type: b }
        actor: { token: a, type: b }
    open: { oidc: { authority: https://example.com, grant: password, username: a, password: b } }
  extensions:
    - logging:
        extend: wait
        when: $task.name == "rest"
        before: [ { begin: { set: { a: 1 } } } ]
        after: [ { done: { set: { a: 1 } } } ]
evaluate: { language: jq, mode: strict }
timeout: { after: P1D }
do:
  - look:
      if: .items != null
      input: { from: { sku: '${ .items[0] }' } }
      call: look
      with: { sku: '${ .sku }' }
      output: { as: { found: '${ . }' } }
      export: { as: '$context + { found: .found }' }
      timeout: short
      then: continue
      metadata:
        note: for people
        pawl:
          atMostOnce: true
          failFast: false
          harmless: false
          attemptTimeout: PT30S
          commit: false
          priority: 2
          compensateOn: [completed, unknown]
          compensate: { call: stock.forget, with: { sku: '${ $input.sku }' }, retry: patient }
  - guarded:
      try:
        - fail: { raise: { error: missing } }
        - again:
            raise:
              error: { type: '${ $task.name }', status: 500, title: '${ .t }', detail: Again }
      catch:
        errors:
          with: { type: timeout, status: 408, title: Late, details: Late, instance: /do/1 }
        as: problem
        when: $problem.status > 400
        exceptWhen: $problem.status > 500
        retry: patient
        do:
          - told: { set: '${ $problem }' }
      metadata: { pawl: { onFault: pause } }
  - steady:
      try:
        - one: { do: [ { inner: { set: { n: 1 } } } ] }
      catch:
        retry: { delay: '${ "PT1S" }', backoff: { constant: {} }, limit: { duration: PT1M } }
  - slower:
      try: [ { two: { wait: { seconds: 1 } } } ]
      catch: { retry: { backoff: { linear: {} }, limit: { attempt: { count: 1 } } } }
  - each:
      for: { each: item, at: place, in: .items }
      while: $place < 9
      do:
        - rest: { wait: PT1S, timeout: { after: PT2S } }
  - batch:
      for: { in: .items }
      metadata: { pawl: { concurrency: 2, tolerate: 1, collect: $error, until: any } }
      do: [ { count: { set: { n: 1 } } } ]
  - beside:
      fork:
        compete: true
        branches: [ { left: { set: { n: 1 } } }, { right: { wait: PT1S } } ]
  - choose:
      switch:
        - many: { when: (.items | length) > 3, then: last }
        - few: { then: exit }
  - ask:
      metadata: { pawl: { atMostOnce: false } }
      call: http
      with:
        method: post
        endpoint: { uri: 'https://example.com/{id}', authentication: { use: named } }
        headers: { X-Key: '${ .key }' }
        query: { a: b }
        body: { a: [ 1, '${ .b }' ] }
        output: response
        redirect: true
  - askOpenly:
      call: openapi
      with:
        document: { name: pets, endpoint: https://example.com/pets.json }
        operationId: getPet
        parameters: { id: 1 }
        authentication: { bearer: { use: key } }
        output: raw
        redirect: false
  - askQuickly:
      call: grpc
      with:
        proto: { endpoint: https://example.com/pets.proto }
        service: { name: pets, host: example.com, port: 443, authentication: { use: token } }
        method: get
        arguments: { id: 1 }
  - publish:
      call: asyncapi
      with:
        document: { endpoint: https://example.com/pets.json }
        operation: born
        server: { name: main, variables: { a: b } }
        protocol: nats
        message: { payload: { a: 1 }, headers: { b: 2 } }
        authentication: { use: open }
  - subscribe:
      call: asyncapi
      with:
        document: { endpoint: https://example.com/pets.json }
        channel: born
        subscription:
          filter: ${ .payload.a }
          consume: { amount: 2, for: PT1S }
          foreach: { item: pet, do: [ { note: { set: { a: 1 } } } ] }
  - askAgent:
      call: a2a
      with:
        agentCard: { endpoint: https://example.com/card.json }
        server: https://example.com
        method: message/send
        parameters: { message: hello }
  - askTool:
      metadata: { pawl: { atMostOnce: false } }
      call: mcp
      with:
        protocolVersion: '2025-06-18'
        method: tools/call
        parameters: { name: add }
        timeout: PT10S
        transport: { http: { endpoint: https://example.com, headers: { a: b } }, options: { a: b } }
        client: { name: me, version: '1', description: Me }
  - askProgram:
      call: mcp
      with:
        method: tools/list
        transport: { stdio: { command: ls, arguments: [ a ], environment: { a: b } } }
  - shell:
      metadata: { pawl: { atMostOnce: false } }
      run:
        shell: { command: ls, stdin: a, arguments: [ b ], environment: { c: 1 } }
        await: false
        return: none
  - script:
      metadata: { pawl: { atMostOnce: false } }
      run:
        script: { language: js, code: '1', stdin: a, arguments: [ b ], environment: { c: 1 } }
  - fetched:
      metadata: { pawl: { atMostOnce: false } }
      run: { script: { language: python, source: { endpoint: https://example.com/a.py } } }
  - container:
      metadata: { pawl: { atMostOnce: false } }
      run:
        container:
          image: alpine
          name: '${ .name }'
          command: ls
          ports: { '80': 8080 }
          volumes: { /a: /b }
          environment: { c: 1 }
          stdin: a
          arguments: [ b ]
          lifetime: { cleanup: eventually, after: PT1M }
          pullPolicy: never
  - last: { set: { ok: true }, then: end }
output: { as: .ok }
