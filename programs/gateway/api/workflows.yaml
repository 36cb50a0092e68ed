# Each operation on one workflow has a twin under /runs/{run}, which reuses it through an anchor.
paths:
  /v1/namespaces/{namespace}/workflows:
    post:
      operationId: startWorkflow
      tags: [workflows]
      summary: Start a workflow
      description: With the `Prefer` header, the request also waits for the result.
      x-permission: start
      x-large-values: true
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/Prefer'
        - name: traceparent
          in: header
          description: A W3C trace context, which workers receive with each step.
          schema: {type: string}
        - name: timedKey
          in: query
          description: >-
            Must be true if, and only if, the `Idempotency-Key` starts with `pawl.timed.`, the Unix
            time in milliseconds as 12 lower-case hexadecimal digits, and `-`. The cluster stores
            such keys in time order, which is faster. A gateway that does not know them rejects
            this parameter, instead of missing a repetition.
          schema: {type: boolean}
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/StartRequest'}}}
      responses:
        '200':
          description: The workflow completed during the wait, or it already existed.
          content: &started
            application/json: {schema: {$ref: '#/components/schemas/StartedWorkflow'}}
        '201': {description: The workflow was started., content: *started}
        '202': {description: The workflow is still open after the wait., content: *started}
        '424': &failed
          description: >-
            The workflow failed, or was cancelled or terminated. The code is `WORKFLOW_FAILED`, and
            `error` is the workflow's error.
          content: &problemContent
            application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}
        default: &problem {$ref: '#/components/responses/Problem'}
    get:
      operationId: listWorkflows
      tags: [workflows]
      summary: Search workflows
      description: >-
        Lists runs, newest first. A page of a query that scans can be short or empty; continue
        until `next` is null.
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
        - &query
          name: q
          in: query
          description: A search query, with the syntax of `pawl wf ls`, such as `@task = charge`.
          schema: {type: string, maxLength: 4096}
          example: status = faulted and @startedAt > 2h ago
        - &definition
          name: definition
          in: query
          description: Include only workflows of this definition.
          schema: {type: string, maxLength: 128}
        - &status
          name: status
          in: query
          description: Include only workflows with this status.
          schema:
            type: string
            enum: [running, waiting, paused, completed, faulted, cancelled, terminated]
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
        - name: details
          in: query
          description: Add `tasks`, `errorMessage`, `errors` and `unknownKeys` to each run.
          schema: {type: boolean}
      responses:
        '200':
          description: A page of runs.
          content: {application/json: {schema: {$ref: '#/components/schemas/WorkflowList'}}}
        default: *problem
  /v1/namespaces/{namespace}/workflow-count:
    get:
      operationId: countWorkflows
      tags: [workflows]
      summary: Count workflows
      description: >-
        One request examines up to a million runs. If `next` is not null, repeat the request with
        `after` and add the counts.
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
        - *query
        - *definition
        - *status
        - $ref: '#/components/parameters/After'
        - name: details
          in: query
          description: Also count by task. One request then examines up to 20,000 runs.
          schema: {type: boolean}
      responses:
        '200':
          description: The count.
          content: {application/json: {schema: {$ref: '#/components/schemas/WorkflowCount'}}}
        default: *problem
  /v1/namespaces/{namespace}/workflows/{workflowId}:
    parameters: &workflow
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/WorkflowId'
    get: &get
      operationId: getWorkflow
      tags: [workflows]
      summary: Get a workflow's state, data, steps and incidents
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/StartedRun'
      responses:
        '200':
          description: The run.
          content: {application/json: {schema: {$ref: '#/components/schemas/Workflow'}}}
        default: *problem
    delete: &delete
      operationId: deleteWorkflow
      tags: [control]
      summary: Delete a finished workflow and its history
      description: Archived runs and children stay. `pawl batch delete` erases those.
      x-permission: control
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - &unchangedSince
          name: unchangedSince
          in: query
          description: >-
            The `next` cursor of the newest history page. The deletion is rejected if the run has
            later history events. Use it to archive a run before you delete it.
          schema: {type: string, minLength: 1, maxLength: 128}
        - &reason
          name: reason
          in: query
          description: The reason to record in the audit log.
          schema: {type: string, maxLength: 1024}
        - &dryRun
          name: dryRun
          in: query
          description: Check the request without changing anything.
          schema: {type: boolean}
        - &children
          name: children
          in: query
          description: Also delete the finished child workflows in this namespace, at any depth.
          schema: {type: boolean}
        - $ref: '#/components/parameters/StartedRun'
        - &onlyThese
          name: onlyThese
          in: query
          description: Delete the run although child workflows remain, or may be archived.
          schema: {type: boolean}
      responses:
        '200':
          description: The run was deleted.
          content: {application/json: {schema: {$ref: '#/components/schemas/ControlResult'}}}
        default: *problem
  /v1/namespaces/{namespace}/workflows/{workflowId}/result:
    parameters: *workflow
    get: &result
      operationId: getWorkflowResult
      tags: [workflows]
      summary: Get or wait for a workflow's result
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/Prefer'
        - name: waitThroughIncidents
          in: query
          description: Treat a run with an open incident as open, instead of responding with 409.
          schema: {type: boolean}
      responses:
        '200':
          description: The workflow completed.
          content: &resultContent
            application/json: {schema: {$ref: '#/components/schemas/WorkflowResult'}}
        '202': {description: The workflow is still open., content: *resultContent}
        '409':
          description: An incident blocks the workflow. The code is `INCIDENT_OPEN`.
          content: *problemContent
        '424': *failed
        default: *problem
  /v1/namespaces/{namespace}/workflows/{workflowId}/state:
    parameters: *workflow
    get: &state
      operationId: getWorkflowState
      tags: [workflows]
      summary: Read a function's state after its pending messages
      description: >-
        With `Prefer: wait`, the request waits until the function has consumed the messages and
        results that it can take now. It never waits for a step, and it follows continuations.
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/Prefer'
        - $ref: '#/components/parameters/StartedRun'
      responses:
        '200':
          description: The state is fresh.
          content: &stateContent
            application/json: {schema: {$ref: '#/components/schemas/FunctionState'}}
        '202': {description: The function has yet to take its turn., content: *stateContent}
        default: *problem
  /v1/namespaces/{namespace}/workflows/{workflowId}/history:
    parameters: *workflow
    get: &history
      operationId: getWorkflowHistory
      tags: [workflows]
      summary: Get a workflow's history events
      description: >-
        Returns the newest page of the requested range, with up to 10,000 history events in
        chronological order. Cursors belong to one run, so request further pages by run ID.
      x-permission: read
      parameters:
        - name: before
          in: query
          description: The `previous` cursor of a page. Returns earlier history events.
          schema: {type: string, maxLength: 128}
        - name: after
          in: query
          description: The `next` cursor of a page. Returns only later history events.
          schema: {type: string, maxLength: 128}
        - $ref: '#/components/parameters/StartedRun'
      responses:
        '200':
          description: A page of the history.
          content: {application/json: {schema: {$ref: '#/components/schemas/History'}}}
        default: *problem
  /v1/namespaces/{namespace}/workflows/{workflowId}/why:
    parameters: *workflow
    get: &why
      operationId: explainWorkflow
      tags: [workflows]
      summary: Explain what a workflow is waiting for
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/StartedRun'
      responses:
        '200':
          description: The explanation.
          content: {application/json: {schema: {$ref: '#/components/schemas/Explanation'}}}
        default: *problem
  /v1/namespaces/{namespace}/runs/{run}:
    get:
      <<: *get
      operationId: getRun
      parameters: &run
        - $ref: '#/components/parameters/NamespaceOrAll'
        - $ref: '#/components/parameters/Run'
    delete:
      <<: *delete
      operationId: deleteRun
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/Run'
        - $ref: '#/components/parameters/IdempotencyKey'
        - *unchangedSince
        - *reason
        - *dryRun
        - *children
        - *onlyThese
  /v1/namespaces/{namespace}/runs/{run}/result:
    parameters: *run
    get: {<<: *result, operationId: getRunResult}
  /v1/namespaces/{namespace}/runs/{run}/state:
    parameters: *run
    get: {<<: *state, operationId: getRunState}
  /v1/namespaces/{namespace}/runs/{run}/history:
    parameters: *run
    get: {<<: *history, operationId: getRunHistory}
  /v1/namespaces/{namespace}/runs/{run}/why:
    parameters: *run
    get: {<<: *why, operationId: explainRun}
  /v1/namespaces/{namespace}/runs/{run}/values/{valueId}:
    get:
      operationId: getLargeValue
      tags: [workflows]
      summary: Download a large value of a run
      description: >-
        A workflow, its history and the event feed show a large member as `{"$large": {"type",
        "length", "bytes", "id"}}`.
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
        - $ref: '#/components/parameters/Run'
        - name: valueId
          in: path
          required: true
          description: The `id` of the summary.
          schema: {type: string, pattern: '^[0-9a-f]{64}$'}
          example: 5d1c0b7e9a4f4c2e8b36d7a1f09e3c5b7a2d4e6f8091b3c5d7e9f1a2b4c6d8e0
      responses:
        '200':
          description: The member.
          content: {application/json: {schema: {$ref: '#/components/schemas/LargeValue'}}}
        default: *problem
components:
  schemas:
    StartRequest:
      type: object
      additionalProperties: false
      required: [definition]
      properties:
        definition: {type: string, minLength: 1, description: The name of the definition.}
        version: {type: string, minLength: 1, description: 'Default: the latest release.'}
        workflowId: {type: string, minLength: 1, maxLength: 255, description: 'Default: generated.'}
        input: {description: 'Any JSON value (default: null).'}
        attributes: {$ref: '#/components/schemas/Attributes'}
        priority:
          type: integer
          minimum: 1
          maximum: 5
          description: "The priority of the steps; 1 is first (default: the definition's, or 3)."
        onConflict:
          type: string
          enum: [fail, use-existing, terminate, queue]
          description: >-
            The action if a workflow with this ID is open (default: `fail`). With `queue`, the new
            run waits until the earlier runs of the ID have finished.
        onReuse:
          type: string
          enum: [allow, allow-if-failed, reject]
          description: >-
            The policy if a workflow with this ID has finished. Without it, such a start fails with
            `INVALID` and the reason `reuse-not-stated`, unless it queues or terminates.
        baggage:
          type: string
          maxLength: 2048
          description: >-
            W3C baggage, such as `tenant=acme`, for the run's steps, function and children. The
            HTTP header of that name is ignored.
        startAt:
          type: string
          format: date-time
          description: >-
            Delays the run's first task until this time, which needs `Z` or an offset. After a time
            in the past, the run begins immediately.
      example: {definition: order, workflowId: order-17, input: {total: 20}}
    WorkflowResult:
      type: object
      required: [namespace, workflowId, run, status]
      properties: &resultProperties
        namespace: {type: string}
        workflowId: {type: string}
        run: {type: string}
        status: {$ref: '#/components/schemas/WorkflowStatus'}
        output: {description: 'The output, once the workflow has completed.'}
      example:
        <<: &ids {namespace: shop, workflowId: order-17, run: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42}
        status: completed
        output: {paid: true}
    LargeValue:
      description: A string, an array or an object.
      example: [{id: 1}, {id: 2}]
    FunctionState:
      type: object
      required: [run, fresh]
      properties:
        run: {type: string}
        fresh: {type: boolean, description: The function has consumed what it could take.}
        state: {description: What the function exposes.}
        oversizedState:
          type: integer
          description: Replaces `state` while that exceeds 16 KiB, and gives its size in bytes.
        reason:
          type: string
          description: >-
            Why the state is not fresh: `no-worker`, `turn-running`, `run-paused`, `incident-open`
            or `run-queued`.
        detail: {type: string, description: The same as a sentence.}
      example: {run: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42, fresh: true, state: {balance: 30}}
    StartedWorkflow:
      type: object
      description: If the run failed immediately, its status is `faulted` and it has an `error`.
      required: [namespace, workflowId, run, status, existing]
      properties:
        <<: *resultProperties
        existing: {type: boolean, description: '`use-existing` found an open workflow.'}
        queued: {type: boolean, description: 'The run had to wait for its workflow ID.'}
        startAt: {type: string, format: date-time, description: The run had to wait until then.}
        error: {$ref: '#/components/schemas/WorkflowError', x-from: fault}
        replacedRun:
          type: string
          description: The failed run that had the workflow ID, and can no longer be retried.
      example: {<<: *ids, status: running, existing: false}
    WorkflowSummary:
      type: object
      x-dropped: [parent]
      required: [namespace, workflowId, run, definition, version, status, startedAt, finishedAt]
      properties:
        <<: &summary
          namespace: {type: string}
          workflowId: {type: string}
          run: {type: string}
          definition: {type: string}
          version: {type: string}
          status: {$ref: '#/components/schemas/WorkflowStatus'}
          startedAt: {type: string, format: date-time}
          finishedAt:
            type: string
            format: date-time
            nullable: true
            description: Null while the run is open.
            x-from: endedAt
          attributes: {$ref: '#/components/schemas/Attributes'}
        tasks:
          type: array
          description: With `details`, the paths of the tasks that the run is at, or failed at.
          items: {type: string}
        errorMessage:
          type: string
          description: >-
            With `details`, the first 500 bytes of the error of a faulted run, or of an open
            incident.
        requestTitle: {type: string, description: 'With `details`, the title of a request.'}
        requestedBy: {type: string, description: 'With `details`, the name of its requester.'}
        requestOutcome: {type: string, description: 'With `details`, the text of its outcome.'}
        unknownKeys:
          type: array
          description: >-
            With `details`, up to 4,096 idempotency keys of steps with unknown outcomes, including
            those of its descendants in this namespace, and of its own failed compensations.
          items: {type: string}
        errors:
          type: array
          description: With `details`, one error for each of up to 20 groups that the run is in.
          items: {$ref: '#/components/schemas/RunError'}
    WorkflowList:
      type: object
      required: [workflows, next, fullScan]
      properties:
        workflows:
          type: array
          items: {$ref: '#/components/schemas/WorkflowSummary'}
          x-from: instances
        <<: &search
          next: {type: string, nullable: true, description: The cursor from which to continue.}
          fullScan: {type: boolean, description: No index supports the query., x-from: scans}
          warning: {type: string, description: A probable mistake in the query., x-from: note}
      example:
        workflows:
          - &order
            <<: *ids
            definition: order
            version: 1.0.0
            status: running
            startedAt: &time '2026-12-01T09:00:00.000Z'
            finishedAt: null
        next: null
        fullScan: false
    WorkflowCount:
      type: object
      required: [count, next, fullScan]
      properties:
        count: {type: integer, format: int64}
        <<: *search
        tasks:
          type: array
          description: With `details`, each task that has runs, including enclosing tasks.
          items: {$ref: '#/components/schemas/TaskRunCount'}
      example: {count: 42, next: null, fullScan: false}
    TaskRunCount:
      type: object
      required: [task, open, faulted]
      properties:
        task: {type: string, description: The path of the task.}
        open: {type: integer}
        faulted: {type: integer}
        incidents: {type: integer, description: The open runs that have an incident here.}
        compensating: {type: integer, description: The other open runs that compensate here.}
    Workflow:
      type: object
      description: >-
        One run. Tasks are named by their path in the definition, such as `/do/0/charge`. Each
        list has at most 200 items.
      required: [namespace, workflowId, run, definition, version, status, startedAt, finishedAt,
                 position, dueAt, input, steps, compensations, incidents]
      properties:
        <<: *summary
        parentRun: {type: string, description: The run that started this child., x-from: parent}
        startAt:
          type: string
          format: date-time
          description: The time of a delayed start. `startedAt` is that of its request.
        queuedBehind: {type: string, description: 'The run ahead, while this run is queued.'}
        nextRun: {type: string, description: The run that is queued behind this run.}
        continuedAs: {type: string, description: The run as which a function has continued.}
        committed:
          type: boolean
          description: >-
            A commit has made work of the run or of a finished child final, so a cancel does not
            reverse that work.
        cancelKept:
          type: boolean
          description: A cancel has come too late, and ends the workflow at its next continuation.
        baggage: {type: string, description: The W3C baggage with which the run was started.}
        acceptedArguments:
          type: array
          items: {type: string}
          description: The digests of the changed arguments that an operator has accepted.
        state: {description: What a function exposes.}
        oversizedState:
          type: integer
          description: Replaces `state` while that exceeds 16 KiB, and gives its size in bytes.
        priority: {type: integer}
        position: &position
          type: string
          description: The current task, or the task that failed. Empty after any other finish.
        dueAt: &dueAt
          type: string
          format: date-time
          nullable: true
          description: When the current wait ends or the next attempt starts.
          x-from: due
        positions:
          type: array
          description: The position of each branch, if the run has several.
          items: {$ref: '#/components/schemas/Position'}
        loops:
          type: array
          description: The progress of the first 32 loops that the run is in.
          items: {$ref: '#/components/schemas/LoopProgress'}
        request: {$ref: '#/components/schemas/RequestDetails'}
        input: {description: The input of the workflow.}
        output: {description: 'The output, once the run has completed.'}
        error: {$ref: '#/components/schemas/WorkflowError', x-from: fault}
        variables: {description: 'The value of `$context`, while the run is open or has failed.'}
        variablesOmitted: &omitted {type: boolean, description: The value did not fit.}
        pendingEvents:
          type: array
          description: The delivered events that no task has consumed.
          items: {$ref: '#/components/schemas/PendingEvent'}
        steps:
          type: array
          description: The newest steps, in order.
          items: {$ref: '#/components/schemas/WorkflowStep'}
        compensations:
          type: array
          description: The compensations that a cancellation would run.
          items: {$ref: '#/components/schemas/Compensation'}
        incidents: {type: array, items: {$ref: '#/components/schemas/WorkflowIncident'}}
        omitted: {$ref: '#/components/schemas/OmittedCounts'}
        unknownOutcomes: &unknownOutcomes
          type: integer
          description: The number of steps with an unknown outcome, including those of descendants.
        unknownSteps: &unknownSteps
          type: array
          description: Up to 200 of those steps that are in this namespace. Notes are omitted first.
          items: {$ref: '#/components/schemas/UnknownStep'}
        noteCount: &noteCount
          type: integer
          description: How many of the `unknownOutcomes` are notes, which need no operator.
      example:
        <<: *order
        position: /do/0/charge
        dueAt: null
        input: {total: 20}
        steps:
          - {step: 1, type: payment.charge, task: /do/0/charge, state: ready, attempt: 1,
             compensation: false, input: {amount: 20}}
        compensations: []
        incidents: []
    Position:
      type: object
      required: [position, dueAt]
      properties: {position: *position, dueAt: *dueAt}
    PendingEvent:
      type: object
      required: [type, id]
      properties: {type: {type: string}, id: {type: string}}
    WorkflowStep:
      type: object
      required: [step, type, task, state, attempt, compensation]
      properties:
        step: {type: integer, description: The number of the step in its run.}
        type: {type: string}
        task: {type: string}
        state:
          type: string
          description: '`ready` waits for a worker. `paused` waits until the run is resumed.'
          enum: [ready, running, paused, completed, failed, abandoned, detached]
          x-values: {out: running, held: paused}
        attempt: {type: integer}
        compensation: {type: boolean, description: It compensates an earlier step., x-from: undo}
        input: {description: The arguments of an open step.}
        inputOmitted: *omitted
        sessionId: {type: string, description: The worker of the last dispatch., x-from: session}
        childWorkflowId:
          type: string
          description: The child workflow that performs the step.
          x-from: workflow
        fence: {type: string, description: The fence of the last dispatch., x-convert: fence}
    Compensation:
      type: object
      required: [task, type, capturedAt]
      properties:
        task: {type: string}
        type: {type: string}
        input: {description: The arguments of the compensation step.}
        inputOmitted: *omitted
        capturedAt: {type: string, format: date-time}
    WorkflowIncident:
      type: object
      required: [kind, task, detail, raisedAt]
      properties:
        kind: {$ref: '#/components/schemas/IncidentKind'}
        task: {type: string}
        detail: {type: string}
        raisedAt: {type: string, format: date-time}
        resolvedAt: {type: string, format: date-time, description: Absent while it is open.}
    LoopProgress:
      type: object
      required: [task, items, finished, total]
      properties:
        task: {type: string, description: The path of the loop.}
        items:
          type: array
          items: {type: integer}
          description: The index of the item in each loop around this one, outermost first.
        finished: {type: integer, description: The items that have completed or were tolerated.}
        total: {type: integer}
    OmittedCounts:
      type: object
      description: The number of items beyond those listed.
      properties:
        steps: {type: integer}
        compensations: {type: integer}
        incidents: {type: integer}
        pendingEvents: {type: integer}
    Explanation:
      type: object
      required: [namespace, workflowId, run, status, waits]
      properties:
        namespace: {type: string}
        workflowId: {type: string}
        run: {type: string}
        status: {$ref: '#/components/schemas/WorkflowStatus'}
        visit:
          type: string
          description: The state of all branches together, as a precondition of a change.
        waits:
          type: array
          description: Empty if the run has finished without a failure or an unknown outcome.
          items: {$ref: '#/components/schemas/Wait'}
        loops:
          type: array
          description: The progress of the first 32 loops that the run is in.
          items: {$ref: '#/components/schemas/LoopProgress'}
        unknownOutcomes: *unknownOutcomes
        unknownSteps: *unknownSteps
        noteCount: *noteCount
      example:
        <<: *ids
        status: running
        waits:
          - {reason: no-worker, message: no worker serves 'payment.charge' in namespace shop,
             task: /do/0/charge, type: payment.charge, step: 1, since: *time, workers: []}
    Wait:
      type: object
      description: One thing that a run is waiting for.
      required: [reason, message]
      properties:
        reason:
          type: string
          enum: [no-worker, workers-busy, workers-drained, workers-disconnected,
                 workers-too-old, dispatching, step-running, limit, timer, event, retry, incident,
                 paused, yielding, child-workflow, queued, run-limit, delayed,
                 compensation, failed, detached, human-task, draining,
                 unknown-outcomes]
          x-from: because
          x-values:
            nobody-serves: no-worker
            places-taken: workers-busy
            workers-away: workers-disconnected
            free: dispatching
            worker-has-it: step-running
            time: timer
            turn: yielding
            workflow: child-workflow
        message: {type: string, description: The reason as a sentence., x-from: says}
        values:
          type: object
          additionalProperties: true
          description: Further values of the reason, as listed in the reference of reasons.
        visit:
          type: string
          description: This visit of the task, as a precondition of a change or a signal.
        task: {type: string}
        type: {type: string, description: The step type.}
        step: {type: integer}
        attempt: {type: integer}
        incident: {type: integer, description: The number of the incident in its run.}
        source: {type: string, description: The line of a function that has started it.}
        items:
          type: array
          items: {type: integer}
          description: The index of the item in each batch loop around the task, outermost first.
        since: {type: string, format: date-time}
        dueAt: {type: string, format: date-time, x-from: due}
        actor: {type: string, description: The operator who paused the run., x-from: by}
        detail:
          type: string
          description: The last error, the reason for a pause, or the expected event types.
        progress: {description: The latest progress value of a running step's handler.}
        log: {type: string, description: The end of the log of a running step's handler.}
        pendingCompensations: {type: integer, x-from: toUndo}
        workers:
          type: array
          description: Up to 20 workers that serve the step type.
          items: {$ref: '#/components/schemas/Worker'}
        effect:
          type: string
          description: 'What all attempts of the step did: `none`, `unknown` or `done`.'
        harmless: {type: boolean, description: That effect is unknown and does not matter.}
        keys:
          type: array
          items: {type: string}
          description: The idempotency keys to look up. The work happened if the service has any.
        repairs:
          type: array
          description: Take the first one whose `when` holds, and then call `why` again.
          items: {$ref: '#/components/schemas/Repair'}
        summary: {type: string, description: 'With `choices`, what happened.'}
        choices:
          type: array
          description: For a person, the repairs of an incident or a failure, best first.
          items: {$ref: '#/components/schemas/Repair'}
        notes:
          type: array
          description: With `choices`, the other facts of the message.
          items: {type: string}
        runtimeChange: {$ref: '#/components/schemas/RuntimeChange'}
        doubt: {$ref: '#/components/schemas/Doubt'}
        overdueSince:
          type: string
          format: date-time
          description: >-
            When the deadline of the workflow, or of its failed child, passed. `repairs` then omits
            those that continue the run, and `choices` has them with `renewDeadline`.
        failedFunction: {$ref: '#/components/schemas/FailedFunction'}
    FailedFunction:
      type: object
      description: The code of a function has failed, and not one of its steps.
      properties:
        lastOperation: {type: string, description: The name of the last one that it has started.}
        source: {type: string, description: The line of that operation.}
    Doubt:
      type: object
      description: The facts of a `doubtful-value` incident.
      required: [check, id]
      properties:
        check: {type: string, description: 'The check that has failed, such as `missing-value`.'}
        id: {type: string, description: Equal for incidents that one answer with `always` covers.}
        expression: {type: string, description: 'The expression, or its first 100 bytes.'}
        subject: {type: string, description: 'The doubtful part, or the member of `$context`.'}
        argument: {type: string, description: 'The argument or header that would get the value.'}
        members:
          type: array
          description: Up to 20 members that exist where one is missing.
          items: {type: string}
        fix: {type: string, description: The expression as it should probably be written.}
    RuntimeChange:
      type: object
      description: >-
        A function has failed on another runtime than that of its last turn. If a member is absent,
        that SDK has stated no runtime, which may therefore be the same.
      properties:
        recorded:
          {type: string, description: 'The runtime of the last turn, such as `Python 3.15`.'}
        failed: {type: string, description: The runtime of the worker on which it has failed.}
    Repair:
      type: object
      description: A request that repairs a run.
      required: [operation, when, request]
      properties:
        operation: {type: string, description: 'The last segment of its path, such as `settle`.'}
        when:
          type: string
          description: >-
            `always`, `happened`, `not-happened`, or `corrected` if you have changed the data.
            Only in `choices`: `reported`, `repeatable`, `wrong-data`, `wrong-definition`,
            `corrected-code`, `earlier-runtime`, `intended-change`, `not-meant`, `right-value`
            and `always-right`.
        needs:
          type: string
          description: >-
            A member that you must add to the request: the step's `output`, the `input` of the
            compensation or the next task, or a `key` from `unknownSteps`. Only in `choices`: the
            target `version` or `task`.
        request: {description: The body of the request.}
        cause: {type: string, description: 'For `give-up`, the cause of the incident.'}
