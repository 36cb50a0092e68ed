tags:
  - name: authoring
    description: >-
      Check, test, compare and draw definitions without deploying them. Any valid credential can
      use these routes. The request contains all texts: the gateway reads no file that a text names
      and fetches no reusable task. Each request runs in a separate process that is limited to 5
      seconds of CPU time, 512 MiB of memory and an 8 MiB response, and fails with `LIMIT` beyond
      them. A gateway runs 4 such requests concurrently and queues 64; further ones fail with
      `BUSY`.
paths:
  /v1/authoring/lint:
    post:
      operationId: lintDefinition
      tags: [authoring]
      summary: Check a definition
      description: Returns all errors and warnings. An invalid definition is not a failed request.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/SourceRequest' }
      responses:
        '200':
          description: The findings, in the order of their positions.
          content:
            application/json:
              schema: { $ref: '#/components/schemas/LintResult' }
        default: { $ref: '#/components/responses/Problem' }
  /v1/authoring/shapes:
    post:
      operationId: inferShapes
      tags: [authoring]
      summary: Infer the shape of the data at every task
      description: An invalid definition is not a failed request.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/SourceRequest' }
      responses:
        '200':
          description: The data that the expressions of each task can read.
          content:
            application/json:
              schema: { $ref: '#/components/schemas/DefinitionShapes' }
        default: { $ref: '#/components/responses/Problem' }
  /v1/authoring/test:
    post:
      operationId: testDefinition
      tags: [authoring]
      summary: Run a definition with mocked steps
      description: >-
        Runs the cluster's engine in virtual time, as `pawl def test` does. Nothing is deployed, and
        no worker is called.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/TestRequest' }
      responses:
        '200':
          description: One result per scenario.
          content:
            application/json:
              schema: { $ref: '#/components/schemas/TestReport' }
        default: { $ref: '#/components/responses/Problem' }
  /v1/authoring/diff:
    post:
      operationId: diffDefinitions
      tags: [authoring]
      summary: Compare two versions of a definition
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/DiffRequest' }
      responses:
        '200':
          description: The changed tasks, and the tasks at which a run cannot migrate.
          content:
            application/json:
              schema: { $ref: '#/components/schemas/DefinitionDiff' }
        default: { $ref: '#/components/responses/Problem' }
  /v1/authoring/graph:
    post:
      operationId: graphDefinition
      tags: [authoring]
      summary: Draw a definition as a Mermaid flowchart
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/SourceRequest' }
      responses:
        '200':
          description: The flowchart.
          content:
            application/json:
              schema: { $ref: '#/components/schemas/DefinitionGraph' }
        default: { $ref: '#/components/responses/Problem' }
  /v1/authoring/expression:
    post:
      operationId: evaluateExpression
      tags: [authoring]
      summary: Evaluate a jq expression
      description: An expression that is invalid or fails is not a failed request.
      requestBody:
        required: true
        content:
          application/json:
            schema: { $ref: '#/components/schemas/ExpressionRequest' }
      responses:
        '200':
          description: The outputs, and the error if there was one.
          content:
            application/json:
              schema: { $ref: '#/components/schemas/ExpressionResult' }
        default: { $ref: '#/components/responses/Problem' }
  /v1/authoring/schema:
    get:
      operationId: getDefinitionSchema
      tags: [authoring]
      summary: Get the JSON Schema of definitions
      responses:
        '200':
          description: A JSON Schema (2020-12) for editors, including pawl's extensions.
          content:
            application/json:
              schema: { type: object, additionalProperties: true }
        default: { $ref: '#/components/responses/Problem' }
components:
  schemas:
    SourceRequest:
      type: object
      additionalProperties: false
      required: [source]
      properties:
        source: { type: string, description: The definition as YAML or JSON text. }
      example:
        source: &source |
          document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0' }
          do:
            - charge: { call: payment.charge }
    Finding:
      type: object
      required: [severity, message]
      properties:
        severity: { type: string, enum: [error, warning] }
        message: { type: string }
        code:
          type: string
          description: The rule of a warning about data or control flow, such as `no-such-field`.
        reason: {type: string, description: 'The stable reason, such as `no-timeout`.'}
        values: {type: object, additionalProperties: true, description: The values of the reason.}
        line: { type: integer, description: Starts at 1. Absent if the finding has no position. }
        column: { type: integer, description: Starts at 1 and counts Unicode code points. }
    LintResult:
      type: object
      required: [valid, findings]
      properties:
        valid: { type: boolean, description: True if no finding is an error. }
        findings: { type: array, items: { $ref: '#/components/schemas/Finding' } }
      example: { valid: true, findings: [] }
    DefinitionShapes:
      type: object
      required: [valid, tasks, $defs]
      properties:
        valid: { type: boolean, description: 'If false, there are no shapes.' }
        workflowInput: { $ref: '#/components/schemas/Shape' }
        workflowOutput: { $ref: '#/components/schemas/Shape' }
        tasks:
          type: array
          items: { $ref: '#/components/schemas/TaskShapes' }
          description: The tasks that a run can reach, except in reusable tasks and extensions.
        $defs:
          type: object
          additionalProperties: { $ref: '#/components/schemas/Shape' }
          description: >-
            The shapes, by name. Each can have `type` (absent if unknown), `properties`, `required`,
            `additionalProperties`, `items`, `prefixItems`, `enum`, `title`, `description`, `format`
            and `x-origin`: the path of the task that made the value, which is empty for the start.
      example: { valid: false, tasks: [], $defs: {} }
    Shape:
      type: object
      additionalProperties: true
      description: A JSON Schema. All but the members of `$defs` are references into `$defs`.
    TaskShapes:
      type: object
      description: >-
        `before` is the scope of `if` and `input.from`, `body` that of the task's own expressions,
        and `output` and `export` are those of `output.as` and `export.as`.
      required: [task, name, before, body, output, export]
      properties:
        task: { type: string, description: The task's path. }
        name: { type: string }
        before: { $ref: '#/components/schemas/ShapeScope' }
        body: { $ref: '#/components/schemas/ShapeScope' }
        output: { $ref: '#/components/schemas/ShapeScope' }
        export: { $ref: '#/components/schemas/ShapeScope' }
    ShapeScope:
      type: object
      additionalProperties: { $ref: '#/components/schemas/Shape' }
      description: >-
        Shapes by the jq text that reads them: `.`, `$input`, `$output`, `$context`,
        `$workflow.input`, and the variables of enclosing tasks.
    TestRequest:
      type: object
      additionalProperties: false
      required: [source]
      properties:
        source: { type: string, description: The definition as YAML or JSON text. }
        children:
          type: array
          maxItems: 16
          items: { type: string }
          description: Definitions of child workflows to run. Other children are mocked like steps.
        scenario:
          type: object
          additionalProperties: true
          description: >-
            One scenario, with the members `input`, `steps`, `events`, `now`, `cancel`, `stop` and
            `expect` of a scenario file. The default is a scenario with a null input and no
            responses.
        scenarios:
          type: string
          description: >-
            The text of a scenario file, instead of `scenario`. Its `definition` and `runs` are
            ignored.
        echoUnmocked:
          type: boolean
          description: A step without a response returns its arguments instead of ending the run.
      example: { source: *source, echoUnmocked: true }
    TestReport:
      type: object
      required: [passed, results]
      properties:
        passed: { type: boolean, description: True if all scenarios passed. }
        results: { type: array, items: { $ref: '#/components/schemas/TestResult' } }
      example:
        passed: true
        results:
          - { scenario: paid, passed: true, failures: [], status: completed, path: [/do/0/charge],
              steps: [{ type: payment.charge, input: {}, compensation: false }],
              compensations: [], emitted: [], durationMs: 0 }
    TestResult:
      type: object
      required:
        [scenario, passed, failures, status, path, steps, compensations, emitted, durationMs]
      properties:
        scenario: { type: string, description: The scenario's name. }
        passed: { type: boolean }
        failures:
          type: array
          items: { $ref: '#/components/schemas/Finding' }
          description: The expectations that did not hold. Positions refer to `scenarios`.
        status:
          type: string
          enum: [completed, failed, incident, unanswered, blocked, endless, rejected, cancelled,
                 open]
          description: >-
            How the run ended. `unanswered`: the scenario has no response for a step. `blocked`: the
            run would wait forever. `endless`: it was stopped after 20,000 actions. `rejected`: the
            engine rejected the start or a mocked response. `cancelled` and `open` occur only in a
            scenario with `cancel` or `stop`.
        output: { description: 'The output, if the run completed.' }
        error: { description: 'The problem object, if the run failed.' }
        task:
          type: string
          description: The task with the incident, the unanswered step or the `mismatch`.
        message: { type: string, description: The cause of the incident or of the wait. }
        path:
          type: array
          items: { type: string }
          description: The paths of the tasks that ran, in order, without container tasks.
        steps:
          type: array
          items: { $ref: '#/components/schemas/TestStep' }
          description: Each dispatch of a step, in order.
        compensations:
          type: array
          items: { type: string }
          description: The types of the completed compensation steps, in order.
        emitted:
          type: array
          items: { type: string }
          description: The types of the emitted events, in order.
        durationMs: { type: integer, format: int64, description: The duration in virtual time. }
        unfinished:
          type: array
          items: { type: string }
          description: The tasks that failed, were abandoned or are still open.
        waiting:
          type: array
          items: { type: string }
          description: Its current tasks, with the status `blocked`, `open` or `incident`.
        mismatch:
          description: >-
            The values of the reason `schema-mismatch`, if the input or the answer to `task` does
            not fit its form.
    TestStep:
      type: object
      required: [type, input, compensation]
      properties:
        task: { type: string, description: The task's path. Absent for a step of a child workflow. }
        type: { type: string }
        input: { description: The step's arguments. }
        compensation: { type: boolean }
    DiffRequest:
      type: object
      additionalProperties: false
      required: [from, to]
      properties:
        from: { type: string, description: The earlier version as YAML or JSON text. }
        to: { type: string, description: The later version as YAML or JSON text. }
      example: { from: *source, to: *source }
    DefinitionDiff:
      type: object
      required: [changes, migrationBlockers]
      properties:
        changes: { type: array, items: { $ref: '#/components/schemas/TaskChange' } }
        migrationBlockers:
          type: array
          items: { $ref: '#/components/schemas/MigrationBlocker' }
          x-cli: refusals
        consequences:
          type: array
          description: The tasks that get other data, and the deadlines that open runs keep.
          items: { $ref: '#/components/schemas/Consequence' }
      example: { changes: [{ change: added, task: /do/1/ship }], migrationBlockers: [] }
    TaskChange:
      type: object
      required: [change, task]
      properties:
        change: { type: string, enum: [added, removed, moved, changed] }
        task: { type: string, description: The task's path. }
        from: { type: string, description: The earlier path of a moved task. }
        parts:
          type: array
          items: { type: string }
          description: The members that differ in a changed task.
    MigrationBlocker:
      type: object
      required: [task, reason]
      properties:
        task: { type: string, description: A run at this task of `from` cannot migrate. }
        reason: { type: string, x-cli: because }
        needsMapping: { type: boolean, description: A task mapping can remove this obstacle. }
        otherTask:
          type: string
          description: The path that starts `reason`, if it is another task of `from`.
    DefinitionGraph:
      type: object
      required: [mermaid]
      properties:
        mermaid: { type: string }
      example: { mermaid: "flowchart TD\n  start --> charge" }
    ExpressionRequest:
      type: object
      additionalProperties: false
      required: [expression]
      properties:
        expression: { type: string, description: 'A jq program, without `${ }`.' }
        input: { description: The value of `.`. The default is null. }
        variables:
          type: object
          maxProperties: 64
          additionalProperties: true
          description: The values of variables, by their names without `$`.
      example: { expression: .total * $rate, input: { total: 20 }, variables: { rate: 2 } }
    ExpressionResult:
      type: object
      required: [outputs, hasMore]
      properties:
        outputs:
          type: array
          items: {}
          description: The outputs before any error. A definition uses only the first.
        hasMore:
          type: boolean
          description: True if outputs after the first 1,000 are omitted.
        error: { $ref: '#/components/schemas/Finding' }
      example: { outputs: [40], hasMore: false }
