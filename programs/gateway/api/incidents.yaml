paths:
  /v1/namespaces/{namespace}/incidents:
    get:
      operationId: listIncidentCauses
      tags: [incidents]
      summary: List open incidents, grouped by cause
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
      responses:
        '200':
          description: A page of causes.
          content: {application/json: {schema: {$ref: '#/components/schemas/IncidentCauseList'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/incidents/{cause}:
    get:
      operationId: listIncidents
      tags: [incidents]
      summary: List the open incidents of one cause
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
        - &cause
          name: cause
          in: path
          required: true
          description: The ID of the cause, or of one of its errors.
          schema: {type: string, pattern: '^[0-9a-f]{16}$'}
          example: 3f2a9c01d4e5b677
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
      responses:
        '200':
          description: A page of incidents.
          content: {application/json: {schema: {$ref: '#/components/schemas/IncidentList'}}}
        default: *problem
  /v1/namespaces/{namespace}/incidents/{cause}/resolve:
    post:
      operationId: resolveIncidents
      tags: [incidents]
      summary: Resolve the incidents of one cause
      description: >-
        Resolves up to 1,000 incidents, each separately; continue with `after` while `next` is not
        null. Under one `Idempotency-Key`, each run is resolved once, even if it has stopped again
        since. The operation also requires `read` or `observe`. To resolve the incident of one
        workflow, use its `retry`, `skip` or `give-up` operation.
      x-permission: control
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - *cause
        - $ref: '#/components/parameters/IdempotencyKey'
        - $ref: '#/components/parameters/After'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/ResolveRequest'}}}
      responses:
        '200':
          description: Each incident of the page was resolved or rejected.
          content: {application/json: {schema: {$ref: '#/components/schemas/ResolveResult'}}}
        default: *problem
components:
  schemas:
    IncidentKind:
      type: string
      description: >-
        Such as `fault`, `compensation-exhausted`, `compensation-limit`, `compensation-arguments`,
        `doubtful-value`, `outcome-unknown`, `run-too-large` or `quarantine`.
      x-values: {instance-too-large: run-too-large}
    Incident:
      type: object
      required: [cause, namespace, kind, definition, task, detail, raisedAt, workflowId, run,
                 incident]
      properties: &incident
        cause: {type: string, description: 'Shared by incidents of one kind, definition and task.'}
        namespace: {type: string}
        kind: {$ref: '#/components/schemas/IncidentKind'}
        definition: {type: string}
        task: {type: string}
        detail: {type: string}
        raisedAt: {type: string, format: date-time}
        workflowId: {type: string}
        run: {type: string}
        incident: {type: integer, description: The number of the incident in its run.}
    UnknownStep:
      type: object
      description: Work that a run cannot account for. It is unsettled unless it has a `note`.
      required: [workflowId, task, type, key]
      properties:
        workflowId: {type: string, description: The workflow itself or a descendant.}
        task: {type: string}
        type: {type: string, description: The step type.}
        key: {type: string, description: The idempotency key to look up in the service.}
        items:
          type: array
          items: {type: integer}
          description: The index of the item in each loop around the task, outermost first.
        interrupted:
          type: boolean
          description: The step took effect, but failed, or its branch or compensation was ended.
        cause:
          type: string
          description: >-
            With `interrupted`: `accepted` if the step failed after it took effect, or `abandoned`
            if the run continued without its branch. Otherwise `unfinished` for the clean-up of a
            cancelled function or the work after a commit, `dropped` for work that a function has
            left undone, or `unstarted` for a detached child whose start was rejected.
            `unfit` is a signal or an event of this `type` that its wait could not read.
        compensated:
          type: boolean
          description: Its compensation ran; without a `note`, possibly before the step took effect.
        lateReport: {$ref: '#/components/schemas/LateReport'}
        note:
          type: string
          description: >-
            Why the work needs no operator: `read`, `harmless`, `no-effect`, `compensated` after a
            late success, or `handled`. Absent for unsettled work, and in runs that started below
            cluster version 15.
        undeclared:
          type: boolean
          description: The step is unsettled, and would be a note if it were declared `harmless`.
    LateReport:
      type: object
      description: A report that was rejected because its worker no longer had the step.
      required: [outcome, effect, at]
      properties:
        outcome: {type: string, description: '`completed` or `failed`.'}
        effect:
          type: string
          description: What the report proves about the step, which is `done`, `none` or `unknown`.
        at: {type: string, format: date-time}
        result: {description: The result of a step that has completed.}
        error: {description: The error of a step that has failed.}
        omitted: {type: boolean, description: The result or the error is too large to show.}
    IncidentList:
      type: object
      required: [incidents, next]
      properties:
        incidents: {type: array, items: {$ref: '#/components/schemas/Incident'}}
        next: &next {type: string, nullable: true, description: The cursor of the next page.}
      example:
        incidents:
          - &example
            cause: 3f2a9c01d4e5b677
            namespace: shop
            kind: fault
            definition: order
            task: /do/0/pay
            detail: the bank is unreachable
            raisedAt: '2026-12-01T09:00:00.000Z'
            workflowId: order-17
            run: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42
            incident: 1
        next: null
    IncidentCause:
      type: object
      description: A cause, with one of its incidents as an example.
      required: [cause, namespace, kind, definition, task, detail, raisedAt, workflowId, run,
                 incident, count, countCapped]
      properties:
        <<: *incident
        count: {type: integer, description: The number of open incidents.}
        countCapped: {type: boolean, description: '`count` is a lower bound.', x-from: areMore}
        errors:
          type: array
          description: The ten most frequent errors of the counted incidents, in that order.
          items: {$ref: '#/components/schemas/IncidentError'}
    IncidentError:
      type: object
      description: The incidents of a cause whose errors differ only in IDs and numbers.
      required: [cause, count, detail, workflowId]
      properties:
        cause: {type: string, description: Selects these incidents wherever a cause is accepted.}
        count: {type: integer}
        detail: {type: string, description: The detail of one of them.}
        workflowId: {type: string, description: The workflow of that incident.}
        type: {type: string, description: Absent if the incidents have no recorded error.}
        status: {type: integer}
        title: {type: string}
        effect: &effect
          type: string
          description: '`none`, `unknown` or `done`. Absent unless a step has failed.'
        messages:
          type: array
          description: The first ten distinct details.
          items: {$ref: '#/components/schemas/ErrorMessage'}
    ErrorMessage:
      type: object
      required: [detail, count]
      properties:
        detail: {type: string}
        count: {type: integer}
    RunError:
      type: object
      description: The error of a faulted run, or of an open incident.
      required: [cause, task, detail]
      properties:
        cause: {type: string, description: 'The ID of its group, for the query `@cause = ID`.'}
        task: {type: string}
        detail: {type: string}
        type: {type: string}
        status: {type: integer}
        title: {type: string}
        effect: *effect
    IncidentCauseList:
      type: object
      required: [causes, next]
      properties:
        causes:
          type: array
          items: {$ref: '#/components/schemas/IncidentCause'}
          x-from: incidents
        next: *next
      example:
        causes: [{<<: *example, count: 12, countCapped: false}]
        next: null
    ResolveRequest:
      type: object
      additionalProperties: false
      required: [resolution]
      properties:
        resolution: {type: string, enum: [retry, skip, give-up]}
        output: {description: 'With `skip`, the output to use for the skipped step.'}
        raisedUntil:
          type: string
          format: date-time
          description: Leave the incidents open whose `raisedAt` is later.
        reason: {type: string, maxLength: 1024, description: The reason to record in the history.}
        actor: {type: string, maxLength: 128, description: The user on whose behalf you act.}
        repeat:
          type: boolean
          description: With `retry`, accept that a new child workflow repeats uncompensated work.
      example: {resolution: retry, reason: the bank is back}
    ResolveResult:
      type: object
      required: [resolved, rejections, next]
      properties:
        resolved: {type: integer, description: The number of resolved incidents.}
        rejections:
          type: array
          items: {$ref: '#/components/schemas/IncidentRejection'}
          x-cli: refused
        next: *next
        leftOpen:
          type: integer
          description: The number of incidents that are newer than the repeated `Idempotency-Key`.
      example: {resolved: 12, rejections: [], next: null}
    IncidentRejection:
      type: object
      required: [workflowId, run, incident, code, detail]
      properties:
        workflowId: {type: string}
        run: {type: string}
        incident: {type: integer}
        code: {type: string, description: 'The error code, as in a problem.', x-cli: error}
        detail: {type: string}
