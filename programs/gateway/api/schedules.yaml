paths:
  /v1/namespaces/{namespace}/schedules:
    get:
      operationId: listSchedules
      tags: [schedules]
      summary: List schedules and their next start times
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
        - name: definition
          in: query
          description: List only the schedules of this definition.
          schema: {type: string, minLength: 1, maxLength: 128}
        - name: limit
          in: query
          description: 'The maximum number of items in the page (default: 1,000).'
          schema: {type: integer, minimum: 1, maximum: 1000}
        - $ref: '#/components/parameters/After'
      responses:
        '200':
          description: A page of schedules. In a namespace, those without a key come first.
          content: {application/json: {schema: {$ref: '#/components/schemas/ScheduleList'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/schedules/{name}/pause:
    post: &change
      operationId: pauseSchedule
      tags: [schedules]
      summary: Pause a schedule
      x-permission: control
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/ScheduleName'
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The schedule.
          content: {application/json: {schema: {$ref: '#/components/schemas/Schedule'}}}
        default: *problem
  /v1/namespaces/{namespace}/schedules/{name}:
    get:
      <<: *change
      operationId: getSchedule
      summary: Get a schedule
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/ScheduleName'
    put:
      <<: *change
      operationId: setSchedule
      summary: Create or change a schedule with a key
      description: >-
        The name is `DEFINITION:KEY`, and the caller also needs `start`. The body replaces all
        settings. A paused schedule stays paused, and unchanged timing keeps the next start.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/ScheduleSettings'}}}
    delete:
      <<: *change
      operationId: deleteSchedule
      summary: Delete a schedule with a key; its open runs continue
  /v1/namespaces/{namespace}/schedules/{name}/resume:
    post:
      <<: *change
      operationId: resumeSchedule
      summary: Resume a schedule; missed starts are not made up
  /v1/namespaces/{namespace}/schedules/{name}/trigger:
    post:
      <<: *change
      operationId: triggerSchedule
      summary: Start a scheduled workflow now, in addition to its schedule
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/TriggerRequest'}}}
  /v1/namespaces/{namespace}/schedules/{name}/backfill:
    post:
      <<: *change
      operationId: backfillSchedule
      summary: Start the workflows scheduled between two timestamps
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/BackfillRequest'}}}
  /v1/namespaces/{namespace}/schedules/{name}/stop-backfill:
    post:
      <<: *change
      operationId: stopBackfill
      summary: Stop the running backfill; the schedule continues
      description: The workflows that the backfill has started continue too.
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/StopBackfillRequest'}}}
components:
  parameters:
    ScheduleName:
      name: name
      in: path
      required: true
      description: The name of a definition for its own schedule, or `DEFINITION:KEY`.
      schema: {type: string, minLength: 1, maxLength: 128}
      example: report:acme
  schemas:
    ScheduleSettings:
      type: object
      description: The settings of a schedule with a key. It needs either `cron` or `everyMs`.
      additionalProperties: false
      properties:
        cron: {type: string, description: A cron expression with five fields.}
        everyMs: {type: integer, format: int64, minimum: 1000, description: A fixed interval.}
        timeZone: {type: string, description: 'The time zone of `cron` (default: UTC).'}
        overlap:
          type: string
          enum: [allow, skip]
          description: '`skip` omits a start while the previous run is open (default: `allow`).'
        catchUpMs:
          type: integer
          format: int64
          minimum: 1000
          description: >-
            A start that is later than this is omitted. By default, the newest missed time starts,
            and its run waits for an operator if it is over an hour late.
        input: {description: 'The input of each run (default: `{}`).'}
      example: {cron: 0 6 * * *, timeZone: Europe/Berlin, input: {customer: acme}}
    TriggerRequest:
      type: object
      additionalProperties: false
      properties:
        respectOverlap:
          type: boolean
          description: 'Start nothing if the schedule has `overlap: skip` and a run is open.'
      example: {respectOverlap: true}
    BackfillRequest:
      type: object
      additionalProperties: false
      required: [from, until]
      properties:
        <<: &range
          from: {type: string, format: date-time, description: The start of the range.}
          until: {type: string, format: date-time, description: 'The end of the range, exclusive.'}
        dryRun: {type: boolean, description: Return `backfill.total` without starting anything.}
      example: {from: '2026-11-01T00:00:00Z', until: '2026-11-03T00:00:00Z'}
    StopBackfillRequest:
      type: object
      description: With a range, a backfill of any other range is not stopped.
      additionalProperties: false
      properties: *range
      example: {from: '2026-11-01T00:00:00Z', until: '2026-11-03T00:00:00Z'}
    Backfill:
      type: object
      description: The running backfill.
      required: [from, until, total, done]
      properties:
        <<: *range
        total:
          type: integer
          format: int64
          description: The times in the range that are not known to have had a run.
        done: {type: integer, format: int64, description: The times that it has processed.}
    Schedule:
      type: object
      required: [namespace, definition, version, kind, expression, timeZone, paused, nextAt,
                 lastRun, started, missed, backfilledTo]
      properties:
        namespace: {type: string}
        definition: {type: string}
        version: {type: string}
        kind: {type: string, enum: [every, cron, after, 'on']}
        expression:
          type: string
          description: The interval, the cron expression or the event types.
          x-from: when
        timeZone: {type: string}
        paused: {type: boolean, x-from: isPaused}
        nextAt:
          type: string
          format: date-time
          nullable: true
          description: Null if the next start depends on an event or on the open run.
        lastRun: {type: string, nullable: true}
        started: {type: integer, format: int64, description: The number of started workflows.}
        missed: {type: integer, format: int64, description: The number of missed starts.}
        backfilledTo:
          type: string
          format: date-time
          nullable: true
          description: The progress of the running backfill.
        backfill: {$ref: '#/components/schemas/Backfill'}
        workflowId: {type: string, description: The workflow that a trigger started.}
        run: {type: string, description: The run that a trigger started.}
        overlappingRuns:
          type: array
          description: 'The open runs that a trigger overlaps despite `overlap: skip`.'
          items: {type: string}
          x-from: overlaps
        key: {type: string, description: Absent if the schedule is part of its definition.}
        settings: {$ref: '#/components/schemas/ScheduleSettings'}
      example: &example
        namespace: shop
        definition: report
        version: 1.0.0
        kind: cron
        expression: 0 6 * * *
        timeZone: UTC
        paused: false
        nextAt: '2026-12-02T06:00:00.000Z'
        lastRun: null
        started: 0
        missed: 0
        backfilledTo: null
    ScheduleList:
      type: object
      required: [schedules, hasMore]
      properties:
        schedules: {type: array, items: {$ref: '#/components/schemas/Schedule'}}
        hasMore: {type: boolean, description: The list is incomplete., x-from: areMore}
        next: {type: string, description: The cursor of the next page; absent on the last.}
      example: {schedules: [*example], hasMore: false}
