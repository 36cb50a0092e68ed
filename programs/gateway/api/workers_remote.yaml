paths:
  /v1/namespaces/{namespace}/workers/{workerId}/poll:
    post:
      operationId: pollSteps
      tags: [workers]
      summary: Wait for steps and renew the worker's lease
      description: >-
        A worker has one poll open at all times, through any gateway. The poll returns the steps
        that are assigned to the worker and missing from `held`. A poll whose `sequence` is not
        higher than all earlier ones, or that a newer poll replaces, fails with 409 `STALE`.
      x-permission: serve
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - &workerId
          name: workerId
          in: path
          required: true
          description: A random UUID that the worker generates each time its process starts.
          schema: {$ref: '#/components/schemas/Uuid'}
          example: 3f0b8c52-6a1d-4c7e-9b44-0d5e2a7f1c98
        - $ref: '#/components/parameters/LargeValues'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/PollRequest'}}}
      responses:
        '200':
          description: New steps and revocations. Both lists can be empty.
          content: {application/json: {schema: {$ref: '#/components/schemas/PollResponse'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/workers/{workerId}/reports:
    post:
      operationId: reportSteps
      tags: [workers]
      summary: Report the outcomes of steps
      description: >-
        The request is safe to repeat, and several can run concurrently. An output that is too large
        or cannot be stored fails its step, and does not affect the other reports.
      x-permission: serve
      x-large-values: true
      parameters: &parameters
        - $ref: '#/components/parameters/Namespace'
        - *workerId
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/ReportsRequest'}, x-raw: true}
      responses:
        '200':
          description: One result for each report, in the same order.
          content: {application/json: {schema: {$ref: '#/components/schemas/ReportsResponse'}}}
        default: *problem
  /v1/namespaces/{namespace}/workers/{workerId}/checkpoint:
    post:
      operationId: saveCheckpoint
      tags: [workers]
      summary: Save a checkpoint for the next attempt of a step
      description: >-
        The request is safe to repeat. It fails with 409 `STALE` if the worker no longer holds the
        step.
      x-permission: serve
      parameters: *parameters
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/CheckpointRequest'}}}
      responses:
        '204': {description: The checkpoint is committed.}
        default: *problem
  /v1/namespaces/{namespace}/workers/{workerId}/input:
    post:
      operationId: readStepInput
      tags: [workers]
      summary: Fetch the input that a poll has omitted
      description: >-
        Keep polling meanwhile. The request is safe to repeat. It fails with 409 `STALE` if the
        worker no longer holds the step.
      x-permission: serve
      parameters: *parameters
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/StepInputRequest'}}}
      responses:
        '200':
          description: The whole input.
          content: {application/json: {schema: {$ref: '#/components/schemas/StepInput'}}}
        default: *problem
  /v1/namespaces/{namespace}/workers/{workerId}/turns:
    post:
      operationId: readTurns
      tags: [workers]
      summary: Read the recorded turns of a function
      description: >-
        For a worker that serves the function and holds a step of its run. Otherwise the request
        fails with 403, or with 409 `STALE`. A worker that does not know the rules of the run gets
        `STALE` too, and loses its step to another worker. With `step` 0 and the fence of the last
        turn, the request instead asks for a turn step, in which the worker can report a defect.
      x-permission: serve
      parameters: *parameters
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/TurnsRequest'}}}
      responses:
        '200':
          description: One page of turns, oldest first.
          content: {application/json: {schema: {$ref: '#/components/schemas/TurnsResponse'}}}
        default: *problem
  /v1/namespaces/{namespace}/workers/{workerId}/progress:
    post:
      operationId: reportProgress
      tags: [workers]
      summary: Send the progress values, logs and chunks of running steps
      description: >-
        Only the leader's memory holds them, so repeat them every five seconds. A step that the
        worker does not hold is ignored. If one step exceeds a limit, the request fails, but the
        other steps are updated.
      x-permission: serve
      parameters: *parameters
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/ProgressRequest'}}}
      responses:
        '204': {description: The leader has the updates.}
        '200':
          description: The same, if the request has `streams`.
          content: {application/json: {schema: {$ref: '#/components/schemas/StreamPositions'}}}
        default: *problem
  /v1/namespaces/{namespace}/workers/{workerId}/leave:
    post:
      operationId: leaveWorker
      tags: [workers]
      summary: End the worker's session
      description: >-
        The worker's steps are dispatched again without spending an attempt. After sending this
        request, the worker must not start a step or use its ID again. The request is safe to
        repeat.
      x-permission: serve
      parameters: *parameters
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/LeaveRequest'}}}
      responses:
        '204': {description: The worker has left.}
        default: *problem
  /v1/namespaces/{namespace}/steps/complete:
    post:
      operationId: completeStep
      tags: [workers]
      summary: Complete a detached step
      description: >-
        Needs the permission to serve the step's type. Fails with 503 `BETWEEN_ATTEMPTS` while the
        step waits for its next attempt, and with 409 `STALE` if the run does not await the step.
      x-permission: serve
      x-large-values: true
      parameters: &finishing
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/CompleteStepRequest'}}}
      responses: &finished
        '200':
          description: The outcome is recorded.
          content: {application/json: {schema: {$ref: '#/components/schemas/FinishedStep'}}}
        default: *problem
  /v1/namespaces/{namespace}/steps/fail:
    post:
      operationId: failStep
      tags: [workers]
      summary: Fail a detached step
      description: The error is retried or caught like one that a worker reports.
      x-permission: serve
      parameters: *finishing
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/FailStepRequest'}}}
      responses: *finished
components:
  schemas:
    CompleteStepRequest:
      type: object
      additionalProperties: false
      required: [key]
      properties:
        key: &key {type: string, maxLength: 256, description: The idempotency key of the step.}
        output: {description: 'The result of the step (default: null).'}
      example: {key: &scan 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42/do/0/scan/0, output: {clean: true}}
    FailStepRequest:
      type: object
      additionalProperties: false
      required: [key, error]
      properties:
        key: *key
        error: {$ref: '#/components/schemas/StepError'}
      example: {key: *scan, error: {type: communication, detail: the scanner is down}}
    FinishedStep:
      type: object
      required: [run, workflowId, repeated]
      properties:
        run: {type: string, description: The run ID.}
        workflowId: {type: string}
        repeated: {type: boolean, description: The step was already completed with this output.}
      example: {run: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42, workflowId: upload-17, repeated: false}
    PollRequest:
      type: object
      additionalProperties: false
      required: [sequence, types, slots]
      properties:
        sequence: &sequence
          type: integer
          format: int64
          minimum: 0
          maximum: 9007199254740991
          description: Increases with every poll and leave request, retries included.
        types:
          type: array
          maxItems: 1024
          items: {type: string, minLength: 1, maxLength: 128}
          description: The step types that the worker serves.
        slots:
          type: integer
          minimum: 0
          maximum: 4096
          description: >-
            The worker's total concurrency, running steps included. With 0, no further step is
            assigned.
        held:
          type: array
          maxItems: 8192
          items: {type: string}
          description: The fences that the worker has received and whose reports have no result yet.
        waitMs:
          type: integer
          minimum: 0
          maximum: 2147483647
          description: 'The longest time to wait for a step (default and cap: half the lease).'
        program: {type: string, maxLength: 128, description: The name shown to operators.}
        version: {type: string, maxLength: 128, description: The version of the program.}
        host: {type: string, maxLength: 128, description: The host on which the worker runs.}
        pid: {type: integer, minimum: 0, maximum: 2147483647, description: Its process ID.}
      example: {sequence: 17, types: [payment.charge], slots: 16, held: [0-2-17-0], waitMs: 5000}
    PollResponse:
      type: object
      required: [steps, revoked, leaseMs]
      properties:
        steps: {type: array, items: {$ref: '#/components/schemas/AssignedStep'}}
        revoked:
          type: array
          items: {type: string}
          description: The held fences that have ended. Cancel their handlers.
        leaseMs:
          type: integer
          description: A step may start until this long after the worker sent the poll.
      example:
        steps:
          - {fence: 0-2-21-0, run: &run 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42, step: 1, attempt: 1,
             type: payment.charge, namespace: shop, workflowId: order-17,
             idempotencyKey: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42/do/0/charge, input: {amount: 42},
             deadline: null, timeoutMs: null, atMostOnce: false,
             traceparent: 00-019b5a3e7c007d319d2b5a0c6d1f7e42-0000000100000001-01}
        revoked: []
        leaseMs: 10000
    AssignedStep:
      type: object
      required: [fence, run, step, attempt, type, namespace, workflowId, idempotencyKey, deadline,
                 timeoutMs, atMostOnce, traceparent]
      properties:
        fence: {type: string, description: Identifies this assignment of the step.}
        run: {type: string, description: The run ID.}
        step: {type: integer, format: int64, description: The number of the step in its run.}
        attempt: {type: integer, description: Starts at 1.}
        type: {type: string, description: The step type.}
        namespace: {type: string}
        workflowId: {type: string}
        idempotencyKey: {type: string, description: The same in all attempts of the step.}
        input: {description: 'The arguments of the step, unless they are omitted.'}
        checkpoint: {description: The value that an earlier attempt saved last. Absent if none.}
        now:
          type: integer
          format: int64
          description: 'For a step of a function: the cluster clock, in milliseconds since 1970.'
        operation:
          type: integer
          description: 'For a step of a function, unless it is a turn step: the ID of its command.'
        rules:
          type: integer
          description: >-
            For a step of a function: the rules of its run (default: 1).
        deadline:
          type: string
          format: date-time
          nullable: true
          description: When the attempt times out, by the cluster clock.
        timeoutMs:
          type: integer
          format: int64
          nullable: true
          description: The time that was left until the deadline when the response was sent.
        atMostOnce: {type: boolean, description: The step is never started a second time.}
        traceparent: {type: string, description: The W3C trace context of the attempt.}
        baggage: {type: string, description: The W3C baggage of the run. Absent if none.}
        inputOmitted: {type: boolean, description: The input is large; fetch it first.}
        inputReference: {type: string, description: 'With `inputOmitted`, what fetches the input.'}
    StepInputRequest:
      type: object
      additionalProperties: false
      required: [fence, run, step, reference]
      properties:
        fence: {type: string, description: As in the step.}
        run: {type: string, description: As in the step.}
        step:
          {type: integer, format: int64, minimum: 0, maximum: 4294967295,
           description: As in the step.}
        reference: {type: string, description: The `inputReference` of the step.}
      example:
        {fence: 0-2-21-0, run: *run, step: 1,
         reference: 'xykBAgADDUAC3GwAXRwLfppPTC6LNteh8J48W3otTm+AkbPF1+nxorTG2OA='}
    StepInput:
      type: object
      required: [input]
      properties:
        input: {description: The arguments of the step.}
      example: {input: {rows: []}}
    ReportsRequest:
      type: object
      additionalProperties: false
      required: [reports]
      properties:
        reports: {type: array, maxItems: 256, items: {$ref: '#/components/schemas/StepReport'}}
      example:
        reports:
          - {fence: 0-2-21-0, run: *run, step: 1, outcome: completed, output: {receipt: r-81}}
    StepReport:
      type: object
      additionalProperties: false
      required: [fence, run, step, outcome]
      properties:
        fence: {type: string, description: As in the step.}
        run: {type: string, description: As in the step.}
        step:
          {type: integer, format: int64, minimum: 0, maximum: 4294967295,
           description: As in the step.}
        outcome:
          type: string
          enum: [completed, failed, returned, handed-over, detached]
          description: >-
            `returned`: the step has not started. `handed-over`: it may have started, and the worker
            is stopping. Neither spends an attempt. `detached`: the outcome follows later, by the
            step's idempotency key.
        output: {description: 'The result of a completed step (default: null).'}
        turn:
          description: >-
            A `Turn`, only with `completed`. The engine checks it, so that an invalid turn does not
            reject the result of the step.
        error: {$ref: '#/components/schemas/StepError'}
    StepError:
      type: object
      description: The error of a failed step. Texts that are too long are truncated.
      additionalProperties: false
      properties:
        type:
          type: string
          description: >-
            A URI, or the last segment of a standard one, such as `communication` (default:
            `runtime`).
        title: {type: string}
        detail: {type: string}
        status:
          {type: integer, minimum: 0, maximum: 2147483647, description: An HTTP-like status code.}
        retryable:
          type: boolean
          description: >-
            False prevents another attempt. Together with `effect`, true states that another attempt
            can help, whatever the status. Otherwise the status and the retry policy decide.
        retryAfterMs:
          type: integer
          format: int64
          minimum: 0
          description: The minimum delay before the next attempt.
        effect:
          type: string
          enum: [none, unknown, done]
          description: >-
            Whether this attempt did its work (default: inferred from the type and the status).
        message:
          type: string
          description: The detail without a stack trace, if that differs. It is cut at 2,048 bytes.
        data:
          description: >-
            Any value, for a `catch`, a function or a client. Above 16 KiB or 32 levels, it is
            replaced by `dataOmitted`.
        dataOmitted: {type: boolean, description: The worker has left the data out.}
    ReportsResponse:
      type: object
      required: [results]
      properties:
        results: {type: array, items: {$ref: '#/components/schemas/ReportResult'}}
      example:
        results: [{fence: 0-2-21-0, code: OK, detail: '', retryable: false}]
    ReportResult:
      type: object
      required: [fence, code, detail, retryable]
      properties:
        fence: {type: string}
        code:
          type: string
          description: '`OK`, `STALE` if the assignment had ended, or another error code.'
        detail:
          type: string
          description: The reason for the code. With `OK`, why the output has failed the step.
        retryable:
          type: boolean
          description: If true, send the report again. If false, remove the fence from `held`.
        turn:
          type: string
          description: '`accepted` or `stale`, if the report had a turn and `code` is `OK`.'
    TurnsRequest:
      type: object
      additionalProperties: false
      required: [fence, run, step]
      properties:
        fence: {type: string, description: As in the step.}
        run: {type: string, description: As in the step.}
        step:
          {type: integer, format: int64, minimum: 0, maximum: 4294967295,
           description: As in the step.}
        after:
          {type: integer, minimum: 0, maximum: 2147483647,
           description: 'The page starts after this turn (default: 0).'}
        rules:
          {type: integer, minimum: 1, maximum: 255,
           description: 'The highest rules that the worker knows (default: 1).'}
      example: {fence: 0-2-21-0, run: *run, step: 3, after: 0}
    TurnsResponse:
      type: object
      required: [count, turns]
      properties:
        count: {type: integer, description: The number of turns in the run.}
        turns: {type: array, items: {description: A `Turn` with its fence and its complete inputs.}}
        accepted:
          type: array
          items: {type: string}
          description: The digests of the changed arguments that an operator has accepted.
      example:
        count: 1
        turns: [{number: 1, fence: 0-2-19-0, events: [{input: cancel, at: 1767150000000}]}]
    Turn:
      type: object
      description: The inputs that a function has consumed, and the commands that followed.
      required: [number, events]
      properties:
        number: {type: integer, description: One more than that of the last turn.}
        previous: {type: string, description: 'In a report: the fence of the last turn.'}
        fence: {type: string, description: 'In a recorded turn: the fence of its report.'}
        rules: {type: integer, description: 'In the first turn: the rules of the run, which are 2.'}
        events: {type: array, items: {$ref: '#/components/schemas/TurnEvent'}}
        signals: {type: array, items: {type: string}, description: The types to offer from now on.}
        state: {description: What the function exposes.}
        oversizedState: {type: integer, description: The bytes of a state above 16 KiB.}
        more: {type: boolean, description: Further commands are waiting.}
        uncaught: {type: integer, description: The operation whose error opens an incident.}
        memo:
          description: >-
            Any value that the SDK needs in a replay. The engine reads its `runtime`, `repeatedWait`
            and `unfitMessages`.
    TurnEvent:
      type: object
      description: >-
        It has either `input` or `command`. The protocol of functions lists the members of each.
      properties:
        input: {type: string, enum: [start, result, error, signal, cancel]}
        command:
          type: string
          enum: [step, sleep, listen, human, child, signal, stop, compensate, cancel, commit,
                 attributes, settle, reply, reject, return, fail, continue]
        at:
          {type: integer, format: int64, nullable: true,
           description: 'The time of an input, in milliseconds since 1970.'}
        id: {type: integer, format: int64, nullable: true, description: 'The ID of the operation.'}
        value: {description: 'The data of an input, a reply or an ending.'}
        error:
          {type: object, additionalProperties: true, nullable: true,
           description: 'The error of an operation, or of `fail`.'}
        effect: {type: string, nullable: true, description: 'What a `settle` states.'}
        undeliverable: {type: string, nullable: true, description: 'Why a `return` has no `value`.'}
        run: {type: string, nullable: true, description: 'The run that has started.'}
        startedBy: {type: string, nullable: true, description: 'The credential that started it.'}
        workflowId:
          {type: string, nullable: true,
           description: 'The ID of this workflow, a child or a recipient.'}
        signal: {type: string, nullable: true, description: 'The name of a received signal.'}
        type: {type: string, nullable: true, description: 'The type of a step, event or signal.'}
        name: {type: string, nullable: true, description: 'The last segment of the path.'}
        source: {type: string, nullable: true, description: 'The file and line of the command.'}
        arguments: {description: 'The input of an operation.'}
        call: {type: string, nullable: true, description: 'One of the `calls` of the definition.'}
        timeoutMs:
          {type: integer, format: int64, nullable: true,
           description: 'The timeout of a step, child or stop.'}
        retry:
          {type: object, additionalProperties: true, nullable: true,
           description: 'The retry policy of a step.'}
        atMostOnce: {type: boolean, nullable: true, description: 'The step is never repeated.'}
        compensate: {type: string, nullable: true, description: 'The step type that reverses it.'}
        compensateUnknown:
          {type: boolean, nullable: true,
           description: 'Also reverse an unknown outcome.'}
        until:
          {type: integer, format: int64, nullable: true,
           description: 'The end of a sleep, in milliseconds since 1970.'}
        correlate:
          {type: object, additionalProperties: true, nullable: true,
           description: 'The paths and values that an event must have.'}
        since: {type: string, nullable: true, description: 'The oldest events: `any` or `run`.'}
        workflow: {type: string, nullable: true, description: 'The definition of a child.'}
        version: {type: string, nullable: true, description: 'The version of a child.'}
        detach: {type: boolean, nullable: true, description: 'The child is independent.'}
        operation:
          {type: integer, format: int64, nullable: true,
           description: 'The step that a stop cancels.'}
        values:
          {type: object, additionalProperties: true, nullable: true,
           description: 'The attributes to set.'}
        message: {type: string, nullable: true, description: 'Why a signal is rejected.'}
        losers:
          {type: array, items: {type: integer}, nullable: true,
           description: 'The completed operations that a return lists.'}
        unread:
          {type: string, nullable: true,
           description: 'The name of the work whose error the function has not read.'}
        attemptTimeoutMs:
          {type: integer, format: int64, nullable: true,
           description: 'The limit for each attempt of a step, from its dispatch.'}
        baggage: {type: string, nullable: true, description: 'The W3C baggage of the start.'}
        parentWorkflowId: {type: string, nullable: true, description: 'In the start of a child.'}
        parentRun: {type: string, nullable: true, description: 'In the start of a child.'}
        data: {description: 'What the sender of a rejected signal gets.'}
        dataOmitted: {type: boolean, nullable: true, description: 'That data was left out.'}
    CheckpointRequest:
      type: object
      additionalProperties: false
      required: [fence, run, step, sequence, value]
      properties:
        fence: {type: string, description: As in the step.}
        run: {type: string, description: As in the step.}
        step:
          {type: integer, format: int64, minimum: 0, maximum: 4294967295,
           description: As in the step.}
        sequence:
          <<: *sequence
          minimum: 1
          description: Increases with each checkpoint of the assignment. A retry keeps it.
        value: {description: At most 16 KiB as compact JSON.}
      example: {fence: 0-2-21-0, run: *run, step: 1, sequence: 1, value: {row: 4000}}
    ProgressRequest:
      type: object
      additionalProperties: false
      properties:
        steps: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/StepProgress'}}
        streams: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/StepStream'}}
      example:
        steps: [{fence: 0-2-21-0, progress: {row: 4000}, log: "opened the file\n"}]
    StepProgress:
      type: object
      additionalProperties: false
      required: [fence]
      properties:
        fence: {type: string, description: As in the step.}
        progress: {description: At most 1 KiB as compact JSON.}
        log: {type: string, description: 'The log so far, of which the last 8 KiB are kept.'}
    StepStream:
      type: object
      additionalProperties: false
      required: [fence, first, chunks]
      properties:
        fence: {type: string, description: As in the step.}
        oldest: &chunkNumber
          type: integer
          format: int64
          minimum: 0
          maximum: 281474976710656
          description: 'The number of the oldest chunk that the worker keeps (default: 0).'
        first: {<<: *chunkNumber, description: The number of the first of `chunks`.}
        chunks: {type: array, items: {}, description: Each has at most 64 KiB as compact JSON.}
        last: {type: boolean, description: No chunk follows these.}
    StreamPositions:
      type: object
      required: [next]
      properties:
        next:
          type: array
          items: {type: integer, format: int64}
          description: For each stream, the number of the chunk to send next.
      example: {next: [10]}
    LeaveRequest:
      type: object
      additionalProperties: false
      required: [sequence, started]
      properties:
        sequence: *sequence
        started:
          type: array
          maxItems: 8192
          items: {type: string}
          description: The steps that may have started and whose reports have no result, by fence.
      example: {sequence: 18, started: []}
