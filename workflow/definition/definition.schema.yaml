# What a definition can be, as JSON Schema: for editors, which complete and check with it. It says
# nothing that needs more than one place of a document (a `then` that names a task, an expression):
# `pawl def lint` does. linter_test.py holds the two against each other.
#
# `pawl def schema` prints it as JSON.
$schema: https://json-schema.org/draft/2020-12/schema
title: A workflow definition, as pawl takes it
type: object
required: [document, do]
additionalProperties: false
properties:
  document: { $ref: '#/$defs/document' }
  input: { $ref: '#/$defs/input' }
  use: { $ref: '#/$defs/use' }
  do:
    description: The tasks, one after the other.
    $ref: '#/$defs/taskList'
  timeout: { $ref: '#/$defs/timeout' }
  output: { $ref: '#/$defs/output' }
  schedule: { $ref: '#/$defs/schedule' }
  evaluate:
    type: object
    additionalProperties: false
    properties: { language: { const: jq }, mode: { const: strict } }

# An expression as the name of a child is an error.
allOf: [{ $ref: '#/$defs/literalChildren' }]

$defs:
  lint:
    properties:
      accept: { description: 'The warnings that are intended here, each with an explanation.' }
  literalChildren:
    properties:
      run: { properties: { workflow: { properties: { name: { pattern: '^[^$]*$' } } } } }
    patternProperties:
      ^(catch|fork|foreach)$: { $ref: '#/$defs/literalChildren' }
      ^(do|try|branches)$: { items: { additionalProperties: { $ref: '#/$defs/literalChildren' } } }
  # ---- values ----
  expression:
    description: An expression in jq. `${ }` around it may be left out.
    type: string
  computed:
    description: An expression in `${ }`.
    type: string
    pattern: '^\s*\$\{[\s\S]*\}\s*$'
  filter:
    description: An expression, or an object with expressions in it.
    type: [string, object]
  name:
    type: string
    pattern: '^[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$'
  version:
    description: A semantic version, in quotes.
    type: string
    pattern: '^\d+\.\d+\.\d+([+-].+)?$'
  amount: { anyOf: [{ type: integer }, { $ref: '#/$defs/computed' }] }
  shortDuration: { type: string, pattern: '^(\d+(\.\d+)? *[A-Za-z]+ *)+$' }
  duration:
    description: ISO 8601, as PT1.5S or P2DT3H; 1h30m; or an object of units.
    anyOf:
      - $ref: '#/$defs/shortDuration'
      - type: string
        pattern: '^P(?=.)([\d.]+W)?([\d.]+D)?(T(?=.)([\d.]+H)?([\d.]+M)?([\d.]+S)?)?$'
      - $ref: '#/$defs/computed'
      - type: object
        minProperties: 1
        additionalProperties: false
        properties:
          days: { $ref: '#/$defs/amount' }
          hours: { $ref: '#/$defs/amount' }
          minutes: { $ref: '#/$defs/amount' }
          seconds: { $ref: '#/$defs/amount' }
          milliseconds: { $ref: '#/$defs/amount' }
  schema:
    type: object
    required: [document]
    additionalProperties: false
    properties:
      format: { type: string, pattern: '^json(:.*)?$' }
      document:
        description: JSON Schema 2020-12.
        type: [object, boolean]

  variable:
    type: string
    pattern: '^[a-zA-Z_][a-zA-Z0-9_]*$'
    not: { enum: [context, input, output, task, workflow, runtime, secrets, authorization] }

  # ---- the document ----
  document:
    type: object
    required: [dsl, namespace, name, version]
    additionalProperties: false
    properties:
      dsl:
        description: 'The version of the language, in quotes.'
        type: string
        pattern: '^1\.0\.'
      namespace: { $ref: '#/$defs/name' }
      name: { $ref: '#/$defs/name' }
      version: { $ref: '#/$defs/version' }
      title: { type: string }
      summary: { type: string }
      tags: { type: object }
      metadata:
        type: object
        properties:
          lint: { $ref: '#/$defs/lint' }
          pawl:
            type: object
            additionalProperties: false
            properties:
              onMigrate:
                description: Updates the variables of a run that migrates to this version.
                type: object
                additionalProperties: false
                required: [updates]
                properties:
                  updates:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [as]
                      dependentRequired: { approved: [title] }
                      properties:
                        title: { type: string, description: Names the value for the operator. }
                        as: { $ref: '#/$defs/expression' }
                        approved: { $ref: '#/$defs/expression' }
                  required:
                    description: The variables that the updates add, and that need a value.
                    type: array
                    items: { type: string }
                  optional:
                    description: The variables that the updates add, and that can stay null.
                    type: array
                    items: { type: string }
              onSet:
                description: Filters through which the variables pass when an operator sets them.
                type: array
                items: { $ref: '#/$defs/expression' }
              runBy:
                description: Other namespaces whose workflows may run this one.
                type: array
                items: { $ref: '#/$defs/name' }
              attributes:
                description: What workflows are found by, each an expression over their input.
                type: object
              priority: { $ref: '#/$defs/priority' }
              record: { $ref: '#/$defs/record' }
              steps:
                description: The JSON Schemas of step types, for lint, tests and generated types.
                type: object
                additionalProperties:
                  type: object
                  additionalProperties: false
                  properties:
                    input: { description: The schema of the arguments., type: [object, boolean] }
                    output: { description: The schema of the result., type: [object, boolean] }
              tool: { description: Offer the definition to AI agents as a tool., type: boolean }
              request:
                description: Offer the input schema as a form to people with the permission request.
                type: object
                additionalProperties: false
                properties:
                  title: { description: 'The title of a request, from its input.', type: string }
                  outcome:
                    description: The fields of the output that the requester sees.
                    type: array
                    items: { type: string, pattern: '^[^.]', not: { pattern: '\$\{.*\}' } }
                  fields:
                    description: The schema of each field that the page of a request shows.
                    type: object
                    additionalProperties: { type: [object, boolean] }
                  record:
                    description: The member of $context that has the current values of the fields.
                    type: string
                    pattern: '^[^.$]'
                  decisions: { description: Show who has decided what., type: boolean }
                  holders: { description: Show who has the open tasks., type: boolean }
                  withdraw:
                    description: The requester may cancel the request, or end it by its exit.
                    enum: [true, false, exit]
                dependentRequired: { record: [fields] }
              limits:
                description: What limits the steps of a type, whoever calls it; by that type.
                type: object
                additionalProperties: { $ref: '#/$defs/limits' }
              runLimit: { $ref: '#/$defs/runLimit' }
              defaults:
                description: >-
                  With `standard`, no step is retried by default, and an uncaught error fails the
                  run, as in the specification.
                enum: [standard, safe]
              onFault:
                description: Before an error ends a workflow, all that it has done is undone.
                const: compensate
              schedule:
                description: How exactly workflows begin by themselves.
                type: object
                additionalProperties: false
                properties:
                  timeZone: { description: 'Of cron, as Europe/Berlin.', type: string }
                  overlap:
                    description: Whether one begins while the one before runs.
                    enum: [allow, skip]
                  catchUp:
                    description: A later start is omitted. By default, the newest missed one starts.
                    $ref: '#/$defs/interval'
                  input: { description: Of every one that begins so., type: object }
  schedule:
    description: When workflows begin by themselves.
    type: object
    oneOf: [{ required: [every] }, { required: [cron] }, { required: [after] }, { required: [on] }]
    dependentRequired: { read: [on] }
    additionalProperties: false
    properties:
      every: { description: From the deployment on., $ref: '#/$defs/interval' }
      cron: { description: 'Minute, hour, day, month, weekday.', type: string }
      after: { description: The end of the one before., $ref: '#/$defs/interval' }
      on: { description: Events., $ref: '#/$defs/events' }
      read: { description: What of an event is input (data)., enum: [data, envelope, raw] }
  interval:
    description: ISO 8601, as PT15M; 15m; or an object of units.
    anyOf:
      - $ref: '#/$defs/shortDuration'
      - type: string
        pattern: '^P(?=.)([\d.]+W)?([\d.]+D)?(T(?=.)([\d.]+H)?([\d.]+M)?([\d.]+S)?)?$'
      - type: object
        minProperties: 1
        additionalProperties: false
        properties:
          days: { type: integer }
          hours: { type: integer }
          minutes: { type: integer }
          seconds: { type: integer }
          milliseconds: { type: integer }
  input:
    type: object
    additionalProperties: false
    properties:
      schema: { $ref: '#/$defs/schema' }
      from: { description: What the task sees of it., $ref: '#/$defs/filter' }
  output:
    type: object
    additionalProperties: false
    properties:
      schema: { $ref: '#/$defs/schema' }
      as: { description: What is handed on., $ref: '#/$defs/filter' }
  export:
    type: object
    additionalProperties: false
    properties:
      schema: { $ref: '#/$defs/schema' }
      as:
        description: 'What replaces $context, which later tasks can read.'
        $ref: '#/$defs/filter'

  use:
    type: object
    additionalProperties: false
    properties:
      errors: { type: object, additionalProperties: { $ref: '#/$defs/error' } }
      functions:
        description: Tasks that can be called by a name.
        type: object
        additionalProperties: { $ref: '#/$defs/task' }
      catalogs:
        description: 'The locations of reusable tasks that are called as NAME:VERSION@CATALOG.'
        type: object
        additionalProperties:
          type: object
          required: [endpoint]
          additionalProperties: false
          properties: { endpoint: { $ref: '#/$defs/endpoint' } }
      retries: { type: object, additionalProperties: { $ref: '#/$defs/retryPolicy' } }
      timeouts: { type: object, additionalProperties: { $ref: '#/$defs/timeout' } }
      authentications: { type: object, additionalProperties: { $ref: '#/$defs/policy' } }
      secrets: { type: array, items: { type: string } }
      extensions:
        description: What runs before and after tasks of a kind, the first one outermost.
        type: array
        items:
          type: object
          minProperties: 1
          maxProperties: 1
          additionalProperties: { $ref: '#/$defs/extension' }
  extension:
    type: object
    required: [extend]
    additionalProperties: false
    properties:
      extend:
        enum: [call, composite, emit, for, listen, raise, run, set, switch, try, wait, all]
      when:
        description: 'Whether it extends a task, which is $task.'
        $ref: '#/$defs/expression'
      before:
        description: '`then: exit` gives the task its result, and it does not run.'
        $ref: '#/$defs/taskList'
      after: { description: What they hand on is nobody's., $ref: '#/$defs/taskList' }

  # ---- errors, retries and time ----
  timeout:
    description: A duration, or the name of one under use.timeouts.
    anyOf:
      - type: string
      - type: object
        required: [after]
        additionalProperties: false
        properties: { after: { $ref: '#/$defs/duration' } }
  error:
    type: object
    required: [type, status]
    additionalProperties: false
    properties:
      type:
        description: A URI, or the last word of one of the language's own.
        anyOf:
          - type: string
            pattern: '^([a-zA-Z0-9+.-]+://|\S*[/:]\S*$|\s*\$\{)'
          - enum:
              - configuration
              - validation
              - expression
              - authentication
              - authorization
              - timeout
              - communication
              - runtime
              - outcome-unknown
      status: { $ref: '#/$defs/amount' }
      title: { type: string }
      detail: { type: string }
      instance: { description: 'The task, as /do/0/pay.', type: string, pattern: '^($|/|\s*\$\{)' }
      data: { description: 'Any value of up to 16 KiB, which a catch reads as $error.data.' }
  retry:
    anyOf: [{ type: string }, { $ref: '#/$defs/retryPolicy' }]
  retryPolicy:
    type: object
    additionalProperties: false
    properties:
      when: { $ref: '#/$defs/expression' }
      exceptWhen: { $ref: '#/$defs/expression' }
      delay: { $ref: '#/$defs/duration' }
      backoff:
        type: object
        minProperties: 1
        maxProperties: 1
        additionalProperties: false
        properties:
          constant: { type: object, maxProperties: 0 }
          linear: { type: object, maxProperties: 0 }
          exponential:
            type: object
            additionalProperties: false
            properties:
              factor: { type: number, minimum: 1, maximum: 100 }
              maxDelay: { $ref: '#/$defs/duration' }
      limit:
        type: object
        additionalProperties: false
        properties:
          attempt:
            type: object
            additionalProperties: false
            properties:
              count:
                description: How many retries; the first attempt is none.
                type: integer
                minimum: 0
                maximum: 1000000
              duration: { description: An attempt takes no longer., $ref: '#/$defs/duration' }
          duration: { description: No retry begins later., $ref: '#/$defs/duration' }
      jitter:
        type: object
        required: [from, to]
        additionalProperties: false
        properties: { from: { $ref: '#/$defs/duration' }, to: { $ref: '#/$defs/duration' } }

  # ---- tasks ----
  taskList:
    type: array
    items:
      type: object
      minProperties: 1
      maxProperties: 1
      propertyNames: { pattern: '^[^/~\x00-\x1f\x7f]+$' }
      additionalProperties: { $ref: '#/$defs/task' }
  flow:
    description: continue, exit (leave this list), end (of the workflow), or a task of this list.
    type: string
    minLength: 1
  task:
    type: object
    additionalProperties: false
    properties:
      if: { description: Otherwise it is passed over., $ref: '#/$defs/expression' }
      input: { $ref: '#/$defs/input' }
      output: { $ref: '#/$defs/output' }
      export: { $ref: '#/$defs/export' }
      timeout: { $ref: '#/$defs/timeout' }
      then: { $ref: '#/$defs/flow' }
      metadata: { type: object, properties: { lint: { $ref: '#/$defs/lint' } } }
      do: { description: Tasks one after the other., $ref: '#/$defs/taskList' }
      call:
        description: >-
          A type of steps that workers serve, one of use.functions, a connector, or the built-in
          pawl.attributes, pawl.code, pawl.compensate, pawl.commit, pawl.file.read, pawl.file.rows,
          pawl.file.write, pawl.human, pawl.people or pawl.reply.
        examples: [pawl.attributes, pawl.compensate, pawl.commit, pawl.human, pawl.reply]
        type: string
        minLength: 1
      with: { description: What it is called with., type: object }
      set:
        description: 'The value that it makes, with expressions in ${ }.'
        type: [object, string]
        minProperties: 1
      switch: { $ref: '#/$defs/switch' }
      wait:
        description: A duration, or the timestamp at which the task completes.
        anyOf:
          - $ref: '#/$defs/duration'
          - { type: string, pattern: '^(\d{4}-\d\d-\d\d([Tt ]\d.*)?|\d{8}T\d.*)$' }
      try: { description: Tasks whose errors are caught., $ref: '#/$defs/taskList' }
      catch: { $ref: '#/$defs/catch' }
      raise:
        type: object
        required: [error]
        additionalProperties: false
        properties: { error: { anyOf: [{ type: string }, { $ref: '#/$defs/error' }] } }
      for:
        type: object
        required: [in]
        additionalProperties: false
        properties:
          each: { description: 'What the item is called ($item).', $ref: '#/$defs/variable' }
          in: { description: 'An array, or an expression that gives one.', type: [string, array] }
          at: { description: 'What its place is called ($index).', $ref: '#/$defs/variable' }
      while: { description: Asked before each round., $ref: '#/$defs/expression' }
      fork:
        type: object
        required: [branches]
        additionalProperties: false
        properties:
          branches: { description: Tasks side by side., $ref: '#/$defs/taskList' }
          compete: { description: The first one to end wins., type: boolean }
      run: { $ref: '#/$defs/run' }
      listen: { $ref: '#/$defs/listen' }
      foreach: { $ref: '#/$defs/foreach' }
      emit: { $ref: '#/$defs/emit' }
    oneOf:
      - { required: [call] }
      - { required: [set] }
      - { required: [switch] }
      - { required: [wait] }
      - { required: [try, catch] }
      - { required: [raise] }
      - { required: [for, do] }
      - { required: [fork] }
      - { required: [run] }
      - { required: [listen] }
      - { required: [emit] }
      - { required: [do], not: { required: [for] } }
    dependentRequired:
      with: [call]
      catch: [try]
      while: [for]
      for: [do]
      try: [catch]
      foreach: [listen]
    allOf:
      - { if: { required: [call] }, then: { $ref: '#/$defs/call' } }
      - if: { anyOf: [{ required: [call] }, { required: [run] }] }
        then:
          properties: { metadata: { properties: { pawl: { $ref: '#/$defs/callMetadata' } } } }
      - if: { required: [try] }
        then:
          properties: { metadata: { properties: { pawl: { $ref: '#/$defs/tryMetadata' } } } }
      - if: { required: [for] }
        then:
          properties: { metadata: { properties: { pawl: { $ref: '#/$defs/forMetadata' } } } }
      - if: { required: [fork] }
        then:
          properties: { metadata: { properties: { pawl: { $ref: '#/$defs/forkMetadata' } } } }
      - if: { required: [emit] }
        then:
          properties: { metadata: { properties: { pawl: { $ref: '#/$defs/emitMetadata' } } } }
      - if: { required: [listen] }
        then:
          properties: { metadata: { properties: { pawl: { $ref: '#/$defs/listenMetadata' } } } }
      - if:
          required: [listen, metadata]
          properties:
            metadata:
              required: [pawl]
              properties:
                pawl: { required: [signalsOnly], properties: { signalsOnly: { const: true } } }
        then:
          properties:
            listen:
              properties:
                to:
                  properties:
                    one: { $ref: '#/$defs/signalFilter' }
                    any: { minItems: 1, items: { $ref: '#/$defs/signalFilter' } }
                    all: { items: { $ref: '#/$defs/signalFilter' } }
      - if:
          not:
            anyOf:
              - { required: [call] }
              - { required: [run] }
              - { required: [try] }
              - { required: [for] }
              - { required: [fork] }
              - { required: [emit] }
              - { required: [listen] }
        then: { properties: { metadata: { properties: { pawl: false } } } }
  switch:
    type: array
    minItems: 1
    items:
      type: object
      minProperties: 1
      maxProperties: 1
      additionalProperties:
        type: object
        required: [then]
        additionalProperties: false
        properties: { when: { $ref: '#/$defs/expression' }, then: { $ref: '#/$defs/flow' } }
  catch:
    type: object
    additionalProperties: false
    properties:
      errors:
        type: object
        additionalProperties: false
        properties:
          with:
            type: object
            minProperties: 1
            additionalProperties: false
            properties:
              type: { type: string }
              status: { type: integer }
              instance: { type: string }
              title: { type: string }
              detail: { type: string }
              details: { type: string }
      as: { description: 'What it is called in here ($error).', $ref: '#/$defs/variable' }
      when: { $ref: '#/$defs/expression' }
      exceptWhen: { $ref: '#/$defs/expression' }
      retry:
        description: 'The whole try runs again; a policy, or the name of one under use.retries.'
        $ref: '#/$defs/retry'
      do: { description: 'What is done when no retry is left.', $ref: '#/$defs/taskList' }
      then: { $ref: '#/$defs/flow' }

  # ---- events ----
  listen:
    type: object
    required: [to]
    additionalProperties: false
    properties:
      to:
        type: object
        additionalProperties: false
        oneOf: [{ required: [one] }, { required: [any] }, { required: [all] }]
        properties:
          one: { $ref: '#/$defs/eventFilter' }
          any:
            description: The first of them.
            type: array
            items: { $ref: '#/$defs/eventFilter' }
          all:
            description: One for each.
            type: array
            minItems: 1
            items: { $ref: '#/$defs/eventFilter' }
          until:
            description: An expression over the output so far, or events that end it.
            anyOf:
              - type: string
              - { $ref: '#/$defs/events' }
        dependentRequired: { until: [any] }
      read: { description: What of an event comes out (data)., enum: [data, envelope, raw] }
  events:
    type: object
    minProperties: 1
    maxProperties: 1
    additionalProperties: false
    properties:
      one: { $ref: '#/$defs/eventFilter' }
      any: { type: array, items: { $ref: '#/$defs/eventFilter' } }
      all: { type: array, minItems: 1, items: { $ref: '#/$defs/eventFilter' } }
  eventFilter:
    type: object
    required: [with]
    additionalProperties: false
    properties:
      with:
        $ref: '#/$defs/event'
        minProperties: 1
        properties: { type: { minLength: 1 } }
      correlate:
        type: object
        additionalProperties:
          type: object
          required: [from]
          additionalProperties: false
          properties: { from: { type: string }, expect: { type: string } }
  event:
    description: Attributes of CloudEvents, and data.
    type: object
    propertyNames: { pattern: '^[a-z0-9]+$' }
    properties:
      id: { type: string }
      source: { type: string }
      type: { type: string }
      time: { type: string }
      subject: { type: string }
      specversion: { type: string }
      datacontenttype: { type: string }
      dataschema: { type: string }
  emit:
    type: object
    required: [event]
    additionalProperties: false
    properties:
      event:
        type: object
        required: [with]
        additionalProperties: false
        properties: { with: { $ref: '#/$defs/event', required: [type] } }

  # ---- what pawl adds ----
  forkMetadata:
    type: object
    additionalProperties: false
    properties:
      context:
        description: The branches read and write one $context, instead of a copy each.
        const: shared
      background:
        description: The branches of a competing fork that cannot win.
        type: array
        items: { type: string }
  emitMetadata:
    type: object
    additionalProperties: false
    properties:
      keep: { description: For whoever comes to listen later., $ref: '#/$defs/duration' }
  signalFilter:
    required: [with]
    properties:
      with: { required: [type], properties: { type: { not: { pattern: '\$\{' } } } }
  listenMetadata:
    type: object
    additionalProperties: false
    properties:
      since:
        description: >-
          Ignore the events that were published before the run, or this task, started. With `any`,
          also take those that an earlier run has taken.
        enum: [any, run, task]
      signalsOnly:
        description: Take only the signals that are sent to this workflow, and no published events.
        type: boolean
      gather:
        description: Collect events until the first of these limits, and output all of them.
        type: object
        minProperties: 1
        additionalProperties: false
        properties:
          quiet: { description: The time after the latest event., $ref: '#/$defs/duration' }
          max: { description: The time after the first event., $ref: '#/$defs/duration' }
          count: { description: The number of events., type: integer, minimum: 1, maximum: 1000 }
  callMetadata:
    type: object
    additionalProperties: false
    properties:
      compensate:
        description: How to undo the step.
        type: object
        required: [call]
        additionalProperties: false
        properties:
          call: { type: string, minLength: 1 }
          with: { type: object }
          retry: { $ref: '#/$defs/retry' }
      compensateOn:
        description: 'When: as soon as it has completed, or also when nobody knows whether it has.'
        type: array
        items: { enum: [completed, unknown] }
      atMostOnce:
        description: It is never handed out again once it may have begun.
        type: boolean
      commit:
        description: A cancel waits for the step, and its success makes the earlier work final.
        enum: [true, false, workflow]
      attemptTimeout:
        description: The limit for each attempt, counted from its dispatch to a worker.
        $ref: '#/$defs/duration'
        not: { $ref: '#/$defs/computed' }
      harmless:
        description: No operator is needed if the outcome of the step stays unknown.
        type: boolean
      callback:
        description: The step sends a URL in place of this secret, and waits for a POST to it.
        type: object
        required: [secret]
        additionalProperties: false
        properties: { secret: { type: string } }
      failFast:
        description: While the breaker of its type is open it fails at once, with breaker-open.
        type: boolean
      priority: { $ref: '#/$defs/priority' }
      record: { $ref: '#/$defs/record' }
    dependentRequired: { compensateOn: [compensate] }
  record:
    description: What the history records in addition. Readers of the event feed see it too.
    type: array
    items: { const: arguments }
  priority:
    description: Which of the steps that wait go first, from 1 (first) to 5; usually 3.
    anyOf: [{ type: integer, minimum: 1, maximum: 5 }, { type: string, pattern: '^\s*\$\{' }]
  limits:
    $ref: '#/$defs/gate'
    propertyNames: { enum: [running, rate, burst, breaker, key, each, keys] }
    dependentRequired: { each: [key], burst: [rate] }
    properties:
      key: { description: An expression over the input of a step., type: string }
      each:
        description: What holds for each key.
        $ref: '#/$defs/gate'
        propertyNames: { enum: [running, rate, burst, breaker] }
      keys:
        description: What is different for some of them.
        type: object
        additionalProperties:
          $ref: '#/$defs/gate'
          propertyNames: { enum: [running, rate, burst, breaker, weight] }
          properties: { weight: { type: integer, minimum: 1, maximum: 1000 } }
  runLimit:
    description: How many runs of this definition execute at a time. Further runs wait.
    type: object
    additionalProperties: false
    dependentRequired: { each: [key], keys: [key] }
    properties:
      running: { description: The limit for all keys together., type: integer, minimum: 1 }
      key: { description: An expression over the input of a run., type: string }
      each:
        description: The limit for each key.
        type: object
        additionalProperties: false
        maxProperties: 1
        properties:
          running: { type: integer, minimum: 1 }
          runningFrom: { description: An expression over the input of a run., type: string }
      keys:
        description: The overrides for single keys.
        type: object
        additionalProperties:
          type: object
          additionalProperties: false
          properties:
            running: { type: integer, minimum: 1 }
            weight: { type: integer, minimum: 1, maximum: 1000 }
  gate:
    type: object
    properties:
      running: { description: So many at once., type: integer, minimum: 1 }
      rate: { description: As 100/s., type: string, pattern: '^[0-9]+/.*[A-Za-z]$' }
      burst: { description: So many of them at one moment., type: integer, minimum: 1 }
      breaker:
        type: object
        additionalProperties: false
        required: [failures]
        properties:
          failures: { type: [integer, string], minimum: 1, pattern: '^[0-9]+%$' }
          least: { type: integer, minimum: 1 }
          probes: { type: integer, minimum: 1 }
          window: { type: [string, object] }
          wait: { type: [string, object] }
          slow: { type: [string, object] }
          errors: { type: array, minItems: 1, items: { type: string } }
  forMetadata:
    type: object
    additionalProperties: false
    properties:
      concurrency:
        description: How many items run at a time.
        type: integer
        minimum: 1
        maximum: 256
      tolerate:
        description: How many items may fail without failing the loop.
        type: integer
        minimum: 0
        maximum: 2147483647
      collect:
        description: The results of one item, as in jq's map. $error is set if the item failed.
        $ref: '#/$defs/expression'
      until:
        description: Ends the loop once it holds for the array of the results so far.
        $ref: '#/$defs/expression'
    dependentRequired: { tolerate: [collect] }
  tryMetadata:
    type: object
    additionalProperties: false
    properties:
      onFault: { description: 'Before an error leaves it, a person is asked.', const: pause }

  # ---- connectors ----
  call:
    allOf:
      - if: { properties: { call: { const: pawl.attributes } } }
        then:
          required: [with]
          properties:
            with:
              description: The search attributes to change; null removes one.
              additionalProperties: { type: [string, number, boolean, 'null'] }
      - if: { properties: { call: { const: pawl.code } } }
        then:
          properties:
            with:
              additionalProperties: false
              properties:
                calls: { description: The tasks that the function can call by name., type: object }
                cleanUpMs: { description: The time for the clean-up., type: integer, minimum: 1 }
                defaults: { description: The function has its SDK's safe defaults., const: safe }
                mayFail: { description: A failure or a cancel needs no operator., type: boolean }
      - if: { properties: { call: { const: pawl.people } } }
        then:
          required: [with]
          properties:
            with:
              additionalProperties: false
              properties:
                users: { description: The users to find., type: [array, string] }
                groups: { description: The groups whose members to find., type: [array, string] }
                except: { description: The users to leave out., type: [array, string] }
      - if: { properties: { call: { const: pawl.human } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/human' } } }
      - if: { properties: { call: { pattern: '^sql\.' } } }
        then: { properties: { with: { $ref: '#/$defs/sql' } } }
      - if: { properties: { call: { const: pawl.file.rows } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/fileRows' } } }
      - if: { properties: { call: { const: pawl.file.read } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/fileRead' } } }
      - if: { properties: { call: { const: pawl.file.write } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/fileWrite' } } }
      - if: { properties: { call: { const: http } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/http' } } }
      - if: { properties: { call: { const: openapi } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/openapi' } } }
      - if: { properties: { call: { const: grpc } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/grpc' } } }
      - if: { properties: { call: { const: asyncapi } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/asyncapi' } } }
      - if: { properties: { call: { const: a2a } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/a2a' } } }
      - if: { properties: { call: { const: mcp } } }
        then: { required: [with], properties: { with: { $ref: '#/$defs/mcp' } } }
  # It rejects nothing, because any worker can serve a type sql.NAME.
  sql:
    properties:
      statements: { description: The statements of one transaction. }
      readOnly: { description: 'If true, the step only reads, and stores no key.' }
      barrier: { description: 'If true, a compensation runs only if its step has committed.' }
      businessKey:
        description: >-
          Identifies the work within the namespace, across runs and restores. A non-empty string, an
          integer or a list of those. A compensation names the key of its step.
      reverseShared:
        description: If true, a compensation also reverses work that another run has reported.
      sensitive: { description: 'If true, only output.as is recorded.' }
  human:
    type: object
    required: [title]
    additionalProperties: false
    properties:
      title: { description: The title in the inbox., type: string }
      users: { description: Credentials that may decide., $ref: '#/$defs/candidates' }
      groups: { description: Groups whose members may decide., $ref: '#/$defs/candidates' }
      except: { description: Credentials that may not decide., $ref: '#/$defs/candidates' }
      show: { description: Data for the candidate. }
      form: { description: The JSON Schema of the decision., type: [object, boolean] }
      defaults: { description: The initial values of fields of the form., type: object }
      choices:
        description: 'By field, a list of values, or of objects with value and label.'
        type: object
        additionalProperties: { $ref: '#/$defs/choices' }
      requiredToReject:
        description: The fields that are required if approved is false.
        type: array
        items: { type: string }
    anyOf:
      - { required: [users], properties: { users: { minItems: 1 } } }
      - { required: [groups], properties: { groups: { minItems: 1 } } }
  choices: { type: [array, string], pattern: '^\s*\$\{' }
  candidates:
    anyOf:
      - { type: array, items: { type: string } }
      - { type: string, pattern: '^\s*\$\{' }
  uri:
    description: 'An address; {name} stands for a member of the task''s input.'
    type: string
    pattern: '^([a-zA-Z][a-zA-Z0-9+.-]*://|\s*\$\{)'
  texts: { type: object, additionalProperties: { type: string } }
  computedTexts: { anyOf: [{ $ref: '#/$defs/texts' }, { $ref: '#/$defs/computed' }] }
  endpoint:
    anyOf:
      - $ref: '#/$defs/uri'
      - type: object
        required: [uri]
        additionalProperties: false
        properties:
          uri: { $ref: '#/$defs/uri' }
          authentication: { $ref: '#/$defs/authentication' }
  resource:
    type: object
    required: [endpoint]
    additionalProperties: false
    properties: { name: { type: string }, endpoint: { $ref: '#/$defs/endpoint' } }
  resultForm: { enum: [raw, content, response, file, xml] }

  secret:
    type: object
    required: [use]
    additionalProperties: false
    properties: { use: { description: 'One of use.secrets.', type: string } }
  password:
    anyOf:
      - $ref: '#/$defs/secret'
      - type: object
        required: [username, password]
        additionalProperties: false
        properties: { username: { type: string }, password: { type: string } }
  token:
    type: object
    required: [token, type]
    additionalProperties: false
    properties: { token: { type: string }, type: { type: string } }
  openId:
    type: object
    properties:
      authority: { $ref: '#/$defs/uri' }
      grant:
        enum:
          - authorization_code
          - client_credentials
          - password
          - refresh_token
          - 'urn:ietf:params:oauth:grant-type:token-exchange'
      client:
        type: object
        additionalProperties: false
        properties:
          id: { type: string }
          secret: { type: string }
          assertion: { type: string }
          authentication:
            enum:
              - client_secret_basic
              - client_secret_post
              - client_secret_jwt
              - private_key_jwt
              - none
      request:
        type: object
        additionalProperties: false
        properties: { encoding: { enum: [application/x-www-form-urlencoded, application/json] } }
      issuers: { type: array, items: { type: string } }
      scopes: { type: array, items: { type: string } }
      audiences: { type: array, items: { type: string } }
      username: { type: string }
      password: { type: string }
      subject: { $ref: '#/$defs/token' }
      actor: { $ref: '#/$defs/token' }
  policy:
    type: object
    minProperties: 1
    maxProperties: 1
    additionalProperties: false
    properties:
      basic: { $ref: '#/$defs/password' }
      digest: { $ref: '#/$defs/password' }
      bearer:
        anyOf:
          - $ref: '#/$defs/secret'
          - type: object
            required: [token]
            additionalProperties: false
            properties: { token: { type: string } }
      oauth2:
        anyOf:
          - $ref: '#/$defs/secret'
          - $ref: '#/$defs/openId'
            properties:
              endpoints:
                type: object
                additionalProperties: false
                properties:
                  token: { type: string }
                  revocation: { type: string }
                  introspection: { type: string }
            unevaluatedProperties: false
      oidc:
        anyOf:
          - $ref: '#/$defs/secret'
          - $ref: '#/$defs/openId'
            unevaluatedProperties: false
  authentication:
    anyOf:
      - $ref: '#/$defs/policy'
      - type: object
        required: [use]
        additionalProperties: false
        properties: { use: { description: 'One of use.authentications.', type: string } }

  http:
    type: object
    required: [method, endpoint]
    additionalProperties: false
    properties:
      method: { type: string }
      endpoint: { $ref: '#/$defs/endpoint' }
      headers: { $ref: '#/$defs/computedTexts' }
      query: { $ref: '#/$defs/computedTexts' }
      body: true
      output: { $ref: '#/$defs/resultForm' }
      redirect: { type: boolean }
      exact: { description: 'If true, long numbers become strings.', type: boolean }
      embedFiles: { description: 'If true, the JSON body can contain files.', type: boolean }
      store: { description: The path of a list in the result that becomes a file., type: string }
      localNames: { description: 'If true, XML names lose their prefixes.', type: boolean }
      sensitive: { description: 'If true, only output.as is recorded.', type: boolean }
      file: { description: A file as the body., $ref: '#/$defs/computedMap' }
      files: { description: The files of a multipart form., $ref: '#/$defs/computedMap' }
  computedMap:
    anyOf: [{ type: object }, { $ref: '#/$defs/computed' }]
  fileRows:
    type: object
    required: [file]
    additionalProperties: false
    properties:
      file: { $ref: '#/$defs/computedMap' }
      after: { description: The cursor of the previous page. }
      limit: { description: The most rows of a page. }
      format: { enum: [csv, jsonl] }
      header: { description: 'The name of the first column, the line of the header, or false.' }
      delimiter: { type: string }
      encoding: { type: string }
      shortRows: { description: 'If true, the missing cells of a row are null.', type: boolean }
  fileRead:
    type: object
    required: [file]
    additionalProperties: false
    properties:
      file: { $ref: '#/$defs/computedMap' }
      format: { enum: [text, json, xml, base64] }
      store: { description: The path of a list in the result that becomes a file., type: string }
      localNames: { description: 'If true, XML names lose their prefixes.', type: boolean }
      sensitive: { description: 'If true, only output.as is recorded.', type: boolean }
  fileWrite:
    type: object
    required: [name]
    oneOf:
      [{ required: [rows] }, { required: [text] }, { required: [$base64] }, { required: [from] }]
    additionalProperties: false
    properties:
      name: { type: string }
      type: { type: string }
      text: { type: string }
      $base64: { type: string }
      rows: { description: A list of maps or of lists. }
      from: { description: 'A file of rows, or a list of such files.' }
      exact: { description: 'If true, the CSV is for a program.', type: boolean }
      columns: { description: The names in the header. }
      delimiter: { type: string }
  openapi:
    type: object
    required: [document, operationId]
    additionalProperties: false
    properties:
      document: { $ref: '#/$defs/resource' }
      operationId: { type: string }
      parameters: { type: object }
      authentication: { $ref: '#/$defs/authentication' }
      output: { $ref: '#/$defs/resultForm' }
      redirect: { type: boolean }
      exact: { description: 'If true, long numbers become strings.', type: boolean }
      embedFiles: { description: 'If true, the JSON body can contain files.', type: boolean }
      store: { description: The path of a list in the result that becomes a file., type: string }
      localNames: { description: 'If true, XML names lose their prefixes.', type: boolean }
      sensitive: { description: 'If true, only output.as is recorded.', type: boolean }
      file: { description: A file as the body., $ref: '#/$defs/computedMap' }
      files: { description: The files of a multipart form., $ref: '#/$defs/computedMap' }
  grpc:
    type: object
    required: [proto, service, method]
    additionalProperties: false
    properties:
      proto: { $ref: '#/$defs/resource' }
      service:
        type: object
        required: [name, host]
        additionalProperties: false
        properties:
          name: { type: string }
          host: { type: string, pattern: '^[a-zA-Z0-9]([a-zA-Z0-9.-]{0,61}[a-zA-Z0-9])?$' }
          port: { type: integer, minimum: 0, maximum: 65535 }
          authentication: { $ref: '#/$defs/authentication' }
      method: { type: string }
      arguments: { type: object }
  asyncapi:
    type: object
    required: [document]
    allOf:
      - oneOf: [{ required: [channel] }, { required: [operation] }]
      - oneOf: [{ required: [message] }, { required: [subscription] }]
    additionalProperties: false
    properties:
      document: { $ref: '#/$defs/resource' }
      channel: { type: string }
      operation: { type: string }
      server:
        type: object
        required: [name]
        additionalProperties: false
        properties: { name: { type: string }, variables: { type: object } }
      protocol:
        enum:
          - amqp
          - amqp1
          - anypointmq
          - googlepubsub
          - http
          - ibmmq
          - jms
          - kafka
          - mercure
          - mqtt
          - mqtt5
          - nats
          - pulsar
          - redis
          - sns
          - solace
          - sqs
          - stomp
          - ws
      message:
        type: object
        additionalProperties: false
        properties: { payload: { type: object }, headers: { type: object } }
      authentication: { $ref: '#/$defs/authentication' }
      subscription: { $ref: '#/$defs/subscription' }
  subscription:
    type: object
    required: [consume]
    additionalProperties: false
    properties:
      filter: { description: Which messages count., $ref: '#/$defs/computed' }
      consume:
        description: When it ends.
        type: object
        oneOf: [{ required: [amount] }, { required: [while] }, { required: [until] }]
        additionalProperties: false
        properties:
          amount: { type: integer, minimum: 0 }
          while: { $ref: '#/$defs/computed' }
          until: { $ref: '#/$defs/computed' }
          for: { $ref: '#/$defs/duration' }
      foreach: { $ref: '#/$defs/foreach' }
  foreach:
    description: What is done with each event or message, one after the other.
    type: object
    additionalProperties: false
    properties:
      item: { description: What it is called ($item)., $ref: '#/$defs/variable' }
      at: { description: What its place is called ($index)., $ref: '#/$defs/variable' }
      do: { $ref: '#/$defs/taskList' }
      output: { $ref: '#/$defs/output' }
      export: { $ref: '#/$defs/export' }
  a2a:
    type: object
    required: [method]
    additionalProperties: false
    properties:
      agentCard: { $ref: '#/$defs/resource' }
      server: { $ref: '#/$defs/endpoint' }
      method:
        enum:
          - message/send
          - message/stream
          - tasks/get
          - tasks/list
          - tasks/cancel
          - tasks/resubscribe
          - tasks/pushNotificationConfig/set
          - tasks/pushNotificationConfig/get
          - tasks/pushNotificationConfig/list
          - tasks/pushNotificationConfig/delete
          - agent/getAuthenticatedExtendedCard
      parameters: { type: [object, string], minProperties: 1 }
  mcp:
    type: object
    required: [method, transport]
    additionalProperties: false
    properties:
      protocolVersion: { type: string }
      sensitive: { description: 'If true, only output.as is recorded.', type: boolean }
      method:
        enum:
          - tools/list
          - tools/call
          - prompts/list
          - prompts/get
          - resources/list
          - resources/read
          - resources/templates/list
      parameters: { type: [object, string] }
      timeout: { $ref: '#/$defs/duration' }
      transport:
        type: object
        oneOf: [{ required: [http] }, { required: [stdio] }]
        additionalProperties: false
        properties:
          http:
            type: object
            required: [endpoint]
            additionalProperties: false
            properties:
              endpoint: { $ref: '#/$defs/endpoint' }
              headers: { $ref: '#/$defs/texts' }
          stdio:
            type: object
            required: [command]
            additionalProperties: false
            properties:
              command: { type: string }
              arguments: { type: array, items: { type: string } }
              environment: { $ref: '#/$defs/texts' }
          options: { $ref: '#/$defs/texts' }
      client:
        type: object
        required: [name, version]
        additionalProperties: false
        properties:
          name: { type: string }
          version: { type: string }
          description: { type: string }

  # ---- programs ----
  run:
    type: object
    additionalProperties: false
    oneOf:
      - { required: [shell] }
      - { required: [script] }
      - { required: [container] }
      - { required: [workflow], properties: { return: { const: none }, sensitive: false } }
    properties:
      await: { description: 'Otherwise the workflow goes on at once.', type: boolean }
      return: { enum: [stdout, stderr, code, all, none] }
      sensitive: { description: 'If true, only output.as is recorded.', type: boolean }
      inputs: { description: Files for the program's folder., $ref: '#/$defs/computedMap' }
      outputs: { description: The files that it writes., type: array, items: { type: string } }
      workflow:
        description: Another workflow; one of another namespace has to agree, by runBy.
        type: object
        required: [namespace, name, version]
        additionalProperties: false
        properties:
          namespace: { $ref: '#/$defs/name' }
          name: { type: string }
          version: { anyOf: [{ const: latest }, { $ref: '#/$defs/version' }] }
          input: { description: 'What it begins with, or the input of the task.', type: object }
      shell:
        type: object
        required: [command]
        additionalProperties: false
        properties:
          command: { type: string }
          stdin: { type: string }
          arguments: { type: [array, object], items: { type: string } }
          environment: { type: object }
      script:
        type: object
        required: [language]
        oneOf: [{ required: [code] }, { required: [source] }]
        additionalProperties: false
        properties:
          language: { type: string }
          code: { type: string }
          source: { $ref: '#/$defs/resource' }
          stdin: { type: string }
          arguments: { type: [array, object], items: { type: string } }
          environment: { type: object }
      container:
        type: object
        required: [image]
        additionalProperties: false
        properties:
          image: { type: string }
          name: { type: string }
          command: { type: string }
          ports: { type: object }
          volumes: { type: object }
          environment: { type: object }
          stdin: { type: string }
          arguments: { type: array, items: { type: string } }
          lifetime:
            type: object
            required: [cleanup]
            additionalProperties: false
            properties:
              cleanup: { enum: [always, never, eventually] }
              after: { $ref: '#/$defs/duration' }
            if: { properties: { cleanup: { const: eventually } } }
            then: { required: [after] }
            else: { properties: { after: false } }
          pullPolicy: { enum: [ifNotPresent, always, never] }
