paths:
  /v1/namespaces/{namespace}/batches:
    post:
      operationId: startBatch
      tags: [batches]
      summary: Apply an operation to all workflows that match a query or are listed
      description: >-
        The cluster applies the operation to each matching workflow once, in the background.
        Workflows that start later are not included. To preview a batch, use `evaluateBatch`.
      x-permission: control
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/BatchRequest'}}}
      responses:
        '201': &batch
          description: The batch.
          content: {application/json: {schema: {$ref: '#/components/schemas/Batch'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
    get:
      operationId: listBatches
      tags: [batches]
      summary: List the newest 1,000 batches
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
      responses:
        '200':
          description: The batches.
          content: {application/json: {schema: {$ref: '#/components/schemas/BatchList'}}}
        default: *problem
  /v1/namespaces/{namespace}/batch-evaluations:
    post:
      operationId: evaluateBatch
      tags: [batches]
      summary: Try a batch without committing or dispatching anything
      description: >-
        Tries the operation on up to 200 workflows, each by itself, and groups the results. While
        `next` is not null, repeat the request with `after`, and add up the counts.
      x-permission: control
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/After'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/BatchRequest'}}}
      responses:
        '200':
          description: The results of a page of workflows.
          content: {application/json: {schema: {$ref: '#/components/schemas/BatchEvaluation'}}}
        default: *problem
  /v1/namespaces/{namespace}/batches/{batchId}:
    parameters: &path
      - $ref: '#/components/parameters/Namespace'
      - name: batchId
        in: path
        required: true
        description: The ID of the batch.
        schema: {$ref: '#/components/schemas/Uuid'}
    get:
      operationId: getBatch
      tags: [batches]
      summary: Get a batch's progress and the reasons for rejections
      x-permission: read
      responses: &responses {'200': *batch, default: *problem}
  /v1/namespaces/{namespace}/batches/{batchId}/pause:
    parameters: *path
    post: &change
      operationId: pauseBatch
      tags: [batches]
      summary: Pause a batch
      x-permission: control
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses: *responses
  /v1/namespaces/{namespace}/batches/{batchId}/resume:
    parameters: *path
    post: {<<: *change, operationId: resumeBatch, summary: Resume a paused batch}
  /v1/namespaces/{namespace}/batches/{batchId}/stop:
    parameters: *path
    post: {<<: *change, operationId: stopBatch, summary: Stop a batch; changes already made remain}
components:
  schemas:
    BatchOperation:
      type: string
      enum: [cancel, terminate, pause, resume, retry, migrate, signal, delete, skip, settle]
    BatchRequest:
      type: object
      additionalProperties: false
      description: '`migrate` requires `version`, `signal` `event`, and `settle` `effect`.'
      required: [operation, query]
      properties:
        operation: {$ref: '#/components/schemas/BatchOperation'}
        query:
          type: string
          maxLength: 4096
          description: A search query. With `ids` or `keys`, it narrows the list, and may be empty.
        rate:
          type: string
          pattern: '^[1-9][0-9]{0,6}/[smh]$'
          description: 'The maximum workflows per second, minute or hour (default: `100/s`).'
        version: {type: string, minLength: 1, description: The target version of `migrate`.}
        taskMap: {$ref: '#/components/schemas/TaskMap'}
        input: {description: 'With `migrate`, the input of a task that has to start again.'}
        event: {$ref: '#/components/schemas/CloudEvent'}
        children: {type: boolean, description: 'With `delete`, also delete finished children.'}
        onlyThese:
          type: boolean
          description: With `delete`, accept that children and archived workflows remain.
        reason: {type: string, maxLength: 1024, description: The reason to record in the histories.}
        actor: {type: string, maxLength: 128, description: The user on whose behalf you act.}
        ids: &list
          type: array
          minItems: 1
          items: {type: string, minLength: 1, maxLength: 1024}
          description: Workflow IDs or run IDs to visit in this order, of at most 1 MiB together.
        keys:
          <<: *list
          description: >-
            Idempotency keys instead. `settle`, `retry` and `skip` act on their steps, and the other
            operations on their runs.
        task: {type: string, minLength: 1, description: 'With `skip` or `settle`, only this task.'}
        output: {description: 'With `skip` or `settle`, the output to use for each step.'}
        effect:
          type: string
          enum: [done, none]
          description: With `settle`, whether the steps have taken effect.
        renewCompensations:
          type: boolean
          description: With `migrate`, recompute the arguments of pending compensations.
        newKey:
          type: boolean
          description: With `retry`, give each step, which must have had no effect, a new key.
        acceptArguments:
          type: boolean
          description: With `retry`, keep the recorded arguments where a function's now differ.
        accept:
          type: boolean
          description: >-
            With `retry`, continue with the doubtful values that have stopped the runs. With
            `migrate`, let a task read the result of another task.
        outputs:
          type: object
          additionalProperties: true
          description: >-
            With `skip` or `settle`, maps entries of `keys` to their own results, of at most 1 MiB
            together. The other keys get `output`.
        lateReport:
          type: boolean
          description: With `settle`, only steps whose late report proves `effect`, with its result.
        notes:
          type: boolean
          description: With `settle` and `none`, only reads, harmless steps and dropped work.
        renewDeadlines:
          type: boolean
          description: With `migrate`, apply the new durations to started waits and timeouts.
        variables: {description: 'With `migrate`, a change to `$context`, before `onMigrate`.'}
        keepApproved:
          type: boolean
          description: With `migrate`, keep the approved values that `onMigrate` would change.
        changeApproved: {type: boolean, description: 'With `migrate`, change those values.'}
        leaveEmpty:
          type: boolean
          description: With `migrate`, accept that a field that has become required has no value.
        skipApprovals:
          type: boolean
          description: With `migrate`, accept that a run has passed the place of a new approval.
        renewDeadline:
          type: boolean
          description: With `retry`, `skip` or `settle`, also continue runs past their timeout.
      example: {operation: retry, query: status = faulted and @finishedAt > 2h ago, rate: 10/s}
    Batch:
      type: object
      required: [batchId, namespace, operation, query, version, rate, actor, reason, state,
                 startedAt, finishedAt, applied, skipped, rejected, rejections, nextAt]
      properties:
        batchId: {type: string, x-from: batch}
        namespace: {type: string}
        operation: {$ref: '#/components/schemas/BatchOperation', x-from: verb}
        query: {type: string}
        version: {type: string, description: 'The target version of `migrate`, otherwise empty.'}
        rate: {type: string}
        actor: {type: string, x-from: by}
        reason: {type: string}
        state:
          type: string
          enum: [running, paused, stopped, completed]
          x-values: {done: completed}
        startedAt: {type: string, format: date-time, x-from: begunAt}
        finishedAt: {type: string, format: date-time, nullable: true, x-from: endedAt}
        applied: {type: integer, format: int64, description: Workflows changed., x-from: done}
        skipped:
          type: integer
          format: int64
          description: Workflows that no longer matched, or that finish with their parent.
          x-from: passed
        rejected: {type: integer, format: int64, x-from: refused}
        rejections:
          type: array
          items: {$ref: '#/components/schemas/BatchRejection'}
          x-from: refusals
        nextAt: {type: string, format: date-time, nullable: true, description: When it continues.}
        remaining:
          type: integer
          format: int64
          description: Workflows not yet processed. Only `getBatch` returns it.
          x-from: left
        remainingCapped:
          type: boolean
          description: '`remaining` is a lower bound.'
          x-from: leftAreMore
        children: {type: boolean, description: A `delete` includes finished child workflows.}
        deletedChildCount: {type: integer, format: int64, description: Children deleted so far.}
        remainingChildCount:
          type: integer
          format: int64
          description: Children of the deleted workflows that remain.
        remainingChildren:
          type: array
          description: The first 20 of the children that remain.
          items: {$ref: '#/components/schemas/RemainingChild'}
        unsettledCount:
          type: integer
          format: int64
          description: >-
            Deleted workflows, including children, that had pending compensations or unknown
            outcomes.
        archiveNotSearched:
          type: boolean
          description: The namespace archives, and this `delete` leaves the archived workflows.
        listed: {type: integer, description: The number of different IDs or keys in its list.}
        effect: {type: string, description: 'The effect that a `settle` states: `done` or `none`.'}
      example: &example
        batchId: 019b5a41-2f60-7a31-9d2b-5a0c6d1f7e42
        namespace: shop
        operation: retry
        query: status = faulted
        version: ''
        rate: 10/s
        actor: operator
        reason: ''
        state: completed
        startedAt: '2026-12-01T09:00:00.000Z'
        finishedAt: '2026-12-01T09:00:04.000Z'
        applied: 40
        skipped: 0
        rejected: 0
        rejections: []
        nextAt: null
    BatchRejection:
      type: object
      required: [reason, count, run]
      properties:
        reason: {type: string, description: The message.}
        count: {type: integer, format: int64}
        run: {type: string, description: The first run that was rejected for this reason.}
        entry: {type: string, description: 'Its ID or key in the list. If unknown, `run` is empty.'}
        stableReason: {type: string, description: 'The stable reason, such as `run-finished`.'}
        values: &values
          type: object
          additionalProperties: true
          description: The values of the stable reason, for the first of these runs.
    BatchEvaluation:
      type: object
      required: [results, next]
      properties:
        results: {type: array, items: {$ref: '#/components/schemas/BatchResult'}}
        next: {type: string, nullable: true, description: The cursor of the next page.}
      example:
        results: [{outcome: applied, detail: running afterwards, count: 40, example: order-17}]
        next: null
    BatchResult:
      type: object
      required: [outcome, detail, count, example]
      properties:
        outcome: {type: string, enum: [applied, skipped, rejected]}
        detail: {type: string, description: 'The state of the workflows afterwards, or the reason.'}
        count: {type: integer}
        example: {type: string, description: 'A workflow ID, or an entry of the list.'}
        reason: {type: string, description: 'The stable reason of a rejection.'}
        values: *values
    BatchList:
      type: object
      required: [batches]
      properties:
        batches: {type: array, items: {$ref: '#/components/schemas/Batch'}}
      example: {batches: [*example]}
