paths:
  /v1/namespaces/{namespace}/request-forms:
    get:
      operationId: listRequestForms
      tags: [workflows]
      summary: List the forms from which the caller can submit a request
      x-permission: request
      parameters:
        - &any-namespace
          name: namespace
          in: path
          required: true
          description: The namespace, or `-` for all in which the caller may submit requests.
          schema: {type: string, pattern: '^(-|[A-Za-z0-9][A-Za-z0-9-]{0,62})$'}
          example: shop
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
      responses:
        '200':
          description: A page.
          content: {application/json: {schema: {$ref: '#/components/schemas/RequestFormList'}}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/request-forms/{name}:
    get:
      operationId: getRequestForm
      tags: [workflows]
      summary: Get the request form of a definition's newest release
      x-permission: request
      parameters:
        - &namespace {$ref: '#/components/parameters/Namespace'}
        - name: name
          in: path
          required: true
          description: The name of the definition.
          schema: &name {type: string, minLength: 1, maxLength: 128}
          example: laptop
      responses:
        '200':
          description: The form.
          content: {application/json: {schema: {$ref: '#/components/schemas/RequestForm'}}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/requests:
    get:
      operationId: listRequests
      tags: [workflows]
      summary: List the caller's own requests, newest first
      x-permission: request
      parameters:
        - *any-namespace
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
        - name: q
          in: query
          description: Only the requests that show all of these words, ignoring case and accents.
          schema: {type: string, maxLength: 256}
      responses:
        '200':
          description: A page, which can be short or empty although `next` is not null.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubmittedRequestList'}}}
        default: {$ref: '#/components/responses/Problem'}
    post:
      operationId: submitRequest
      tags: [workflows]
      summary: Start a workflow from its request form
      x-permission: request
      description: Input that does not fit the form fails with 400, and starts nothing.
      parameters: [*namespace, {$ref: '#/components/parameters/IdempotencyKey'}]
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/Submission'}}}
      responses:
        '200':
          description: The request was submitted.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubmissionReceipt'}}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/requests/{id}:
    get:
      operationId: getRequest
      tags: [workflows]
      summary: Get the status and the outcome of one of the caller's requests
      x-permission: request
      parameters:
        - *namespace
        - &request-id
          name: id
          in: path
          required: true
          description: The ID of the request, which is also the ID of its run.
          schema: *name
          example: &id 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42
      responses:
        '200':
          description: The request.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubmittedRequest'}}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/requests/{id}/withdraw:
    post:
      operationId: withdrawRequest
      tags: [workflows]
      summary: Cancel one of the caller's requests
      x-permission: request
      description: >-
        The run compensates its steps. The call fails with 409 if the definition does not offer
        withdrawal, or if the request has finished or is paused.
      parameters: [*namespace, *request-id, {$ref: '#/components/parameters/IdempotencyKey'}]
      responses:
        '200':
          description: The request has ended, or is ending.
          content: {application/json: {schema: {$ref: '#/components/schemas/SubmissionReceipt'}}}
        default: {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/request-tasks/{taskId}/complete:
    post:
      operationId: completeRequestTask
      tags: [workflows]
      summary: Complete a human task that one of the caller's requests has for the caller
      x-permission: request
      description: Data that does not fit the form fails with 400, and the task stays open.
      parameters:
        - *namespace
        - name: taskId
          in: path
          required: true
          description: The ID of one of the request's `tasks`.
          schema: *name
          example: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42-3
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/HumanTaskDecision'}}}
      responses:
        '200':
          description: The task is completed.
          content: {application/json: {schema: {$ref: '#/components/schemas/HumanTaskChange'}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    RequestForm:
      type: object
      required: [namespace, definition, title]
      properties:
        namespace: {type: string}
        definition: {type: string}
        title: {type: string}
        summary: {type: string}
        form: {description: 'The JSON Schema of the input, if it has one. A list omits it.'}
      example: &form {namespace: shop, definition: laptop, title: Order a laptop}
    RequestFormList:
      type: object
      required: [forms, next]
      properties:
        forms: {type: array, items: {$ref: '#/components/schemas/RequestForm'}}
        next: &next {type: string, nullable: true, description: The cursor of the next page.}
      example: {forms: [*form], next: null}
    Submission:
      type: object
      required: [definition]
      additionalProperties: false
      properties:
        definition: *name
        input: {description: 'An object with the values for the form (default: empty).'}
      example: {definition: laptop, input: {model: Small}}
    SubmissionReceipt:
      type: object
      required: [id, namespace]
      properties:
        id: {type: string}
        namespace: {type: string}
      example: {id: *id, namespace: shop}
    RequestDecision:
      type: object
      required: [title, actor, decidedAt, round]
      properties:
        title: {type: string, description: The title of the human task.}
        actor: {type: string}
        decidedAt: {type: string, format: date-time}
        round: {type: integer, description: 'From 1; it rises when a task is decided again.'}
        answer: {description: 'The value of the field with `x-buttons`, or of `approved`.'}
        label: {type: string, description: The title of that answer.}
        reason: {type: string, description: The value of the field `reason`.}
        outdated: {type: boolean, description: Present if a later return has voided the answer.}
      example:
        {title: Approve the laptop, actor: manager, decidedAt: '2026-12-01T10:00:00.000Z', round: 1,
         answer: back, label: Send back, reason: Too many}
    RequestReturn:
      type: object
      description: A block of a designed process has sent the request back.
      required: [block, returnedAt]
      properties:
        block: {type: string, description: The name of the block.}
        label: {type: string, description: 'The name of its answer, case or exit.'}
        returnedAt: {type: string, format: date-time}
        reason: {type: string, description: 'From a service, if the caller may see it.'}
      example: {block: Booking, label: Refused, returnedAt: '2026-12-01T10:00:00.000Z'}
    RequestMissedDeadline:
      type: object
      required: [title, missedAt]
      properties:
        title: {type: string, description: The title of the unanswered task.}
        missedAt: {type: string, format: date-time}
      example: {title: Approve the laptop, missedAt: '2026-12-08T09:00:00.000Z'}
    RequestFieldChange:
      type: object
      description: It has neither `before` nor `after` if the values were too large to record.
      required: [field, changedAt]
      properties:
        field: {type: string}
        changedAt: {type: string, format: date-time}
        before: {description: The previous value.}
        after: {description: The new value.}
        byOperator: {type: boolean, description: Present if an operator edited the data.}
        restored: {type: boolean, description: Present if a return brought an earlier value back.}
      example: {field: total, changedAt: '2026-12-01T10:00:00.000Z', before: 900, after: 700}
    RequestDetails:
      type: object
      description: A request, as far as the caller may see it.
      required: [id, namespace, definition, title, status, submittedAt]
      properties:
        <<: &details
          id: {type: string}
          namespace: {type: string}
          definition: {type: string}
          title: {type: string}
          status: {type: string, enum: [running, completed, failed, cancelled]}
          submittedAt: {type: string, format: date-time}
          finishedAt: {type: string, format: date-time}
          outcome: {description: The declared fields of the output of a completed run.}
          requestedBy: {type: string}
          fields:
            description: >-
              The values of the declared fields, for a past decider as of the decision. A list omits
              it.
          fieldSchemas: {description: 'The JSON Schema of each of those fields, in order.'}
          decisions:
            type: array
            description: The completed human tasks, oldest first. A list omits it.
            items: {$ref: '#/components/schemas/RequestDecision'}
          changes:
            type: array
            description: The changes of the declared fields, oldest first. A list omits it.
            items: {$ref: '#/components/schemas/RequestFieldChange'}
          truncated:
            type: boolean
            description: The fields were too large, or earlier decisions or changes are missing.
          returns:
            type: array
            description: Oldest first; present with `decisions`.
            items: {$ref: '#/components/schemas/RequestReturn'}
          missedDeadlines:
            type: array
            description: Oldest first; present with `decisions`.
            items: {$ref: '#/components/schemas/RequestMissedDeadline'}
          changedSinceDecision:
            type: boolean
            description: For a past decider, a declared field has since changed.
          stalled: {type: boolean, description: Present while the run waits for an operator.}
      example:
        {id: *id, namespace: shop, definition: laptop, title: Small laptop, status: running,
         submittedAt: '2026-12-01T09:00:00.000Z', requestedBy: employee, fields: {model: Small}}
    RequestTask:
      type: object
      required: [id, namespace, title, openedAt]
      properties:
        id: {type: string}
        namespace: {type: string}
        title: {type: string}
        openedAt: {type: string, format: date-time}
        dueAt: {type: string, format: date-time, description: When the task times out.}
        show: {description: The data to show. A list omits it.}
        form: {description: The JSON Schema of the answer. A list omits it.}
        requiredToReject:
          type: array
          items: {type: string}
          description: Replaces the form's `required` if `approved` is false. A list omits it.
        revision: {type: string, description: Changes with the shown values. A list omits it.}
        lineage: {type: string, description: A task that replaces this one has the same.}
      example:
        {id: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42-3, namespace: shop, title: Correct your order,
         openedAt: '2026-12-01T10:00:00.000Z'}
    RequestHolder:
      type: object
      description: The candidates of one open human task.
      required: [users, groups, openedAt]
      properties:
        users: {type: array, items: {type: string}}
        groups: {type: array, items: {type: string}}
        claimedBy: {type: string}
        openedAt: {type: string, format: date-time}
      example: {users: [], groups: [finance], openedAt: '2026-12-01T10:00:00.000Z'}
    SubmittedRequest:
      type: object
      required: [id, namespace, definition, title, status, submittedAt]
      properties:
        <<: *details
        cancellable: {type: boolean, description: Present if the caller can withdraw the request.}
        tasks:
          type: array
          description: The open human tasks that name the caller, if there are any.
          items: {$ref: '#/components/schemas/RequestTask'}
        holders:
          type: array
          description: Who has the open request, if the definition shows that. A list omits it.
          items: {$ref: '#/components/schemas/RequestHolder'}
      example: &request
        {id: *id, namespace: shop, definition: laptop, title: Small laptop, status: running,
         submittedAt: '2026-12-01T09:00:00.000Z'}
    SubmittedRequestList:
      type: object
      required: [requests, next]
      properties:
        requests: {type: array, items: {$ref: '#/components/schemas/SubmittedRequest'}}
        next: *next
      example: {requests: [*request], next: null}
