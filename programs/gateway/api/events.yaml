paths:
  /v1/namespaces/{namespace}/workflows/{workflowId}/signals:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/WorkflowId'
    post: &signal
      operationId: signalWorkflow
      tags: [events]
      summary: Send an event to one workflow
      description: >-
        The run keeps the event until a `listen` task consumes it. The body is a CloudEvent in
        structured mode. With a `ce-type` header the request is in binary mode: the `ce-` headers
        are the attributes, and the body is the data.
      x-permission: signal
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - name: visit
          in: query
          description: >-
            A `visit` from `why`. The signal is rejected with 409 if the run has moved on since, or
            if the task of that visit does not accept it.
          schema: {type: string, minLength: 1, maxLength: 64}
        - name: reply
          in: query
          description: >-
            Ask for the workflow's `pawl.reply`, and wait for it with `Prefer`. After a 202, repeat
            the request with the same `Idempotency-Key`. A run that finishes first gives 409.
          schema: {type: boolean}
        - $ref: '#/components/parameters/Prefer'
        - $ref: '#/components/parameters/StartedRun'
      requestBody: &event
        content:
          application/json: &structured
            x-raw: true
            schema: {$ref: '#/components/schemas/CloudEvent'}
          application/cloudevents+json: *structured
          '*/*':
            schema: {type: string, format: binary, description: The data in binary mode.}
      responses:
        '200': &stored
          description: The event is stored.
          content: &receipt
            application/json: {schema: {$ref: '#/components/schemas/EventReceipt'}}
        '202': &unanswered
          description: The signal is stored, and the reply that it asks for has not been sent yet.
          content: *receipt
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/workflows/{workflowId}/signal-with-start:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/WorkflowId'
    post:
      operationId: signalWithStart
      x-large-values: true
      tags: [events]
      summary: Send an event to one workflow, and start it if it is not open
      description: >-
        Also needs the permission `start`. A run that completes or fails before it consumes the
        event passes it to a new run.
      x-permission: signal
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
        - name: reply
          in: query
          description: As for a plain signal, but only for a workflow that is a function.
          schema: {type: boolean}
        - $ref: '#/components/parameters/Prefer'
      requestBody:
        required: true
        content:
          application/json: {schema: {$ref: '#/components/schemas/SignalWithStartRequest'}}
      responses: {'200': *stored, '202': *unanswered, default: *problem}
  /v1/namespaces/{namespace}/runs/{run}/signals:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/Run'
    post: {<<: *signal, operationId: signalRun}
  /v1/namespaces/{namespace}/events:
    post:
      operationId: publishEvent
      tags: [events]
      summary: Publish an event to all workflows that listen for it
      description: >-
        The body is a CloudEvent in structured mode. With a `ce-type` header the request is in
        binary mode: the `ce-` headers are the attributes, and the body is the data.
      x-permission: signal
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/IdempotencyKey'
        - name: ttlMs
          in: query
          description: 'How long to keep the event for later listeners (default: one hour).'
          schema: {type: integer, minimum: 1, maximum: 604800000}
      requestBody: *event
      responses: {'200': *stored, default: *problem}
    get:
      operationId: listEvents
      tags: [events]
      summary: Read or stream the history events of all workflows
      description: >-
        Returns a page in log order. Store `next` after you have processed the page. With
        `Accept: text/event-stream` the response is a stream of server-sent events: each `message`
        has a `FeedEvent` as its data, and an ID from which the stream resumes.
        The named events are `cursor` (a new ID without a history event), `gap` (see
        `missingUpToIndex`), `restored` (see `restoredToIndex`) and `problem`.
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
        - name: after
          in: query
          description: 'A `next` cursor, a log index or `now` (default: the oldest history event).'
          schema: {type: string, maxLength: 256}
        - name: types
          in: query
          description: Include only these values of `HistoryEventType`, separated by commas.
          schema: {type: string, maxLength: 2048}
          example: workflow-faulted,incident-raised
        - name: definition
          in: query
          description: Include only workflows of this definition.
          schema: {type: string, maxLength: 128}
        - $ref: '#/components/parameters/Prefer'
        - name: Last-Event-ID
          in: header
          description: The cursor from which a stream resumes. It overrides `after`.
          schema: {type: string, maxLength: 256}
      responses:
        '200':
          description: A page or a stream of history events.
          content:
            application/json: {schema: {$ref: '#/components/schemas/FeedPage'}}
            text/event-stream: {schema: {type: string}}
        default: *problem
components:
  schemas:
    CloudEvent:
      type: object
      description: A CloudEvents 1.0 event. Additional fields are extension attributes.
      required: [type]
      properties:
        type: {type: string, minLength: 1, maxLength: 256}
        data: {description: Any JSON value.}
        id:
          type: string
          description: 'With `source`, it identifies duplicates (default: generated).'
        source: {type: string, description: 'A URI reference (default: from the namespace).'}
        subject: {type: string}
        time: {type: string, format: date-time}
        specversion: {type: string, description: 'Must be `1.0`, which is the default.'}
        datacontenttype: {type: string}
        dataschema: {type: string}
      example: {type: order.paid, data: {order: order-17}}
    SignalWithStartRequest:
      type: object
      required: [definition, event]
      additionalProperties: false
      properties:
        definition: {type: string, minLength: 1, maxLength: 128}
        version:
          type: string
          description: 'The version of a new run (default: the latest release).'
          minLength: 1
          maxLength: 128
        input: {description: The input of a new run.}
        event: {$ref: '#/components/schemas/CloudEvent'}
        onReuse:
          type: string
          enum: [allow, allow-if-failed, reject]
          description: 'The policy if a workflow with this ID has finished (default: `allow`).'
        baggage: {type: string, maxLength: 2048, description: The W3C baggage of a new run.}
      example: {definition: account, event: {type: deposited, data: {amount: 10}}}
    EventReceipt:
      type: object
      required: [id, source, duplicate]
      properties:
        id: {type: string}
        source: {type: string}
        duplicate:
          type: boolean
          description: An event with this ID and source was received before, so nothing changed.
          x-from: known
        workflowId: {type: string, description: The recipient of a signal.}
        run: {type: string, description: The run that received a signal.}
        started: {type: boolean, description: Whether a signal with start has started that run.}
        replied: {type: boolean, description: Present if the signal asks for a reply.}
        reply: {description: The value of `pawl.reply`.}
        replacedRun:
          type: string
          description: The failed run whose workflow ID the started run has taken.
      example: {id: payment-81, source: /shop, duplicate: false}
    HistoryEventType:
      type: string
      enum: [workflow-started, workflow-completed, workflow-faulted, workflow-terminated,
             workflow-queued, workflow-dequeued,
             workflow-cancelled, workflow-paused, workflow-resumed, task-completed, task-skipped,
             task-faulted, fault-caught, step-scheduled, step-dispatched, step-completed,
             step-failed, step-abandoned, step-returned, step-handed-over, step-skipped,
             step-detached, human-task-opened, human-task-claimed, human-task-released,
             human-task-reassigned,
             lease-lost, report-rejected, wait-started, timer-fired, retry-scheduled,
             decision-continued, compensation-captured, compensation-started,
             compensation-completed, compensation-step-completed, compensation-step-failed,
             incident-raised, incident-resolved, operator-request, listen-started, event-received,
             event-consumed, event-dropped, event-emitted, start-rejected, definition-deployed,
             clock-jumped, reply-sent, event-forwarded, drain-started, turn-accepted,
             signal-rejected, child-stopped, continuation-dropped]
      x-values:
        step-handed-out: step-dispatched
        undo-completed: compensation-step-completed
        undo-failed: compensation-step-failed
        asked-for: operator-request
        event-taken: event-consumed
        start-refused: start-rejected
    HistoryEvent:
      type: object
      required: [event, time]
      x-dropped: [term, index, ordinal]
      properties: &historyEvent
        event: {$ref: '#/components/schemas/HistoryEventType'}
        time: {type: string, format: date-time}
        task: {type: string, description: The path of the task.}
        type: {type: string, description: 'The step type, the event type or the operation.'}
        step: {type: integer}
        attempt: {type: integer}
        actor: {type: string, description: The credential that made the request., x-from: by}
        detail: {type: string}
        value:
          description: The input, output, error, event, recorded arguments or changed attributes.
        dueAt: {type: string, format: date-time, x-from: due}
        assignee:
          type: string
          description: The `sessionId` of the step's worker, or the ID of its child workflow.
          x-from: session
        traceparent: {type: string, description: The trace context of the start request.}
        fence: {type: string, description: The fence of a dispatch., x-from: ., x-convert: fence}
        items:
          type: array
          items: {type: integer}
          description: The index of the item in each `for` around the task, outermost first.
        effect:
          type: string
          description: >-
            What a failed attempt did: `none`, `unknown` or `done`. For a child workflow, the effect
            that keeps a `try` from replacing it.
        retryable: {type: boolean, description: Another attempt can help after this failure.}
        inferred: {type: boolean, description: The worker did not state `effect`.}
        warning:
          type: string
          description: The warnings about this attempt or its task, one on each line.
        originalTask:
          type: string
          description: >-
            The path that identifies a step's task across migrations, if it differs from `task`.
    History:
      type: object
      required: [workflowId, run, status, events, previous, next, truncated]
      properties:
        workflowId: {type: string}
        run: {type: string}
        status: {$ref: '#/components/schemas/WorkflowStatus'}
        events: {type: array, items: {$ref: '#/components/schemas/HistoryEvent'}}
        previous:
          type: string
          nullable: true
          description: Pass it as `before` for the earlier page. Null at the start of the range.
        next:
          type: string
          nullable: true
          description: Pass it as `after` for history events that happen after this page.
        truncated: {type: boolean, description: Earlier history events are no longer stored.}
      example:
        workflowId: order-17
        run: &run 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42
        status: running
        events:
          - {event: workflow-started, time: &time '2026-12-01T09:00:00.000Z', value: {total: 20}}
        previous: null
        next: 48113-0-1
        truncated: false
    FeedEvent:
      type: object
      description: A history event with its run. Deployments and clock jumps have no run.
      required: [id, event, time]
      x-dropped: [term, index, ordinal, parent]
      properties:
        id: {type: string, description: Unique among all history events of the cluster.}
        namespace: {type: string}
        workflowId: {type: string}
        run: {type: string}
        definition: {type: string}
        version: {type: string, description: Present at the start and the end of a run.}
        attributes: {$ref: '#/components/schemas/Attributes'}
        startedAt: {type: string, format: date-time, description: Present at the end of a run.}
        startAt: {type: string, format: date-time, description: 'Likewise, if it was delayed.'}
        <<: *historyEvent
        valueOmitted: {type: boolean, description: The value did not fit; read the history.}
    FeedPage:
      type: object
      required: [events, next, hasMore, missingUpToIndex, restoredToIndex]
      properties:
        events: {type: array, items: {$ref: '#/components/schemas/FeedEvent'}}
        next: {type: string, description: 'The cursor from which to continue, at any later time.'}
        hasMore: {type: boolean, description: The next page is already available., x-from: areMore}
        missingUpToIndex:
          type: string
          nullable: true
          description: Workflows were deleted, so history events up to this index may be missing.
          x-from: missingUpTo
        restoredToIndex:
          type: string
          nullable: true
          description: The cluster was restored. Discard what you received after this log index.
          x-from: setBackTo
      example:
        events:
          - {id: 48113-0-1, event: workflow-started, time: *time, namespace: shop,
             workflowId: order-17, run: *run, definition: order, version: 1.0.0}
        next: 48113-8b97aeaf-fb86-4fb3-852c-bdc005f1c09e
        hasMore: false
        missingUpToIndex: null
        restoredToIndex: null
