paths:
  /v1/namespaces/{namespace}/tasks:
    get:
      operationId: listHumanTasks
      tags: [workflows]
      summary: List the caller's open human tasks by due time, or past decisions
      x-permission: work
      parameters:
        - name: namespace
          in: path
          required: true
          description: The namespace, or `-` for all in which the caller may work.
          schema: {type: string, pattern: '^(-|[A-Za-z0-9][A-Za-z0-9-]{0,62})$'}
          example: shop
        - &workflow
          name: workflowId
          in: query
          description: Only the tasks of this workflow's latest run.
          schema: {type: string, minLength: 1, maxLength: 255}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
        - name: q
          in: query
          description: Only the tasks that show all of these words, ignoring case and accents.
          schema: {type: string, maxLength: 256}
        - name: decided
          in: query
          description: >-
            List the tasks that the caller has completed, newest first. It excludes `workflowId`.
          schema: {type: boolean}
      responses:
        '200':
          description: A page, which can be short or empty although `next` is not null.
          content: {application/json: {schema: {$ref: '#/components/schemas/HumanTaskList'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/tasks/{taskId}:
    get:
      operationId: getHumanTask
      tags: [workflows]
      summary: Get a human task with its data and its form
      x-permission: work
      description: >-
        The ID of a run stands for the caller's last task in it. A closed task fails with 404, and
        the error names the cause.
      parameters:
        - &namespace {$ref: '#/components/parameters/Namespace'}
        - &task
          name: taskId
          in: path
          required: true
          description: The ID of the human task.
          schema: {type: string, minLength: 1, maxLength: 128}
          example: &id 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42-2
        - name: decided
          in: query
          description: Get a task that the caller has completed, with its request, instead.
          schema: {type: boolean}
      responses:
        '200':
          description: The task.
          content: {application/json: {schema: {$ref: '#/components/schemas/HumanTask'}}}
        default: *problem
  /v1/namespaces/{namespace}/tasks/{taskId}/claim:
    post:
      operationId: claimHumanTask
      tags: [workflows]
      summary: Reserve a human task for the caller
      x-permission: work
      parameters: &changing [*namespace, *task, {$ref: '#/components/parameters/IdempotencyKey'}]
      responses: &changed
        '200':
          description: The new state of the task.
          content: {application/json: {schema: {$ref: '#/components/schemas/HumanTaskChange'}}}
        default: *problem
  /v1/namespaces/{namespace}/tasks/{taskId}/release:
    post:
      operationId: releaseHumanTask
      tags: [workflows]
      summary: End the reservation of a human task
      x-permission: work
      parameters: *changing
      responses: *changed
  /v1/namespaces/{namespace}/tasks/{taskId}/complete:
    post:
      operationId: completeHumanTask
      tags: [workflows]
      summary: Complete a human task
      x-permission: work
      description: >-
        Data that does not fit the form fails with 400, and the task stays open. If another user has
        claimed or completed the task, the request fails with 409 and names that user.
      parameters: *changing
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/HumanTaskDecision'}}}
      responses: *changed
  /v1/namespaces/{namespace}/open-tasks:
    get:
      operationId: listOpenTasks
      tags: [workflows]
      summary: List the open human tasks of all candidates by due time
      x-permission: control
      parameters:
        - *namespace
        - *workflow
        - name: user
          in: query
          description: Only the tasks that name this user, or that this user has claimed.
          schema: &name {type: string, minLength: 1, maxLength: 128}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
      responses:
        '200':
          description: A page, which can be short or empty although `next` is not null.
          content: {application/json: {schema: {$ref: '#/components/schemas/OpenTaskList'}}}
        default: *problem
  /v1/namespaces/{namespace}/open-tasks/{taskId}/release:
    post:
      operationId: releaseOpenTask
      tags: [workflows]
      summary: End any user's reservation of a human task
      x-permission: control
      parameters: *changing
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/TaskRelease'}}}
      responses: *changed
  /v1/namespaces/{namespace}/open-tasks/{taskId}/reassign:
    post:
      operationId: reassignOpenTask
      tags: [workflows]
      summary: Hand a human task to other candidates
      x-permission: control
      description: >-
        The task keeps its ID, data, due time and exclusions. Naming an excluded user fails with
        409.
      parameters: *changing
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/TaskReassignment'}}}
      responses: *changed
components:
  schemas:
    HumanTask:
      type: object
      required: [id, namespace, title, openedAt]
      properties:
        id: {type: string}
        namespace: {type: string}
        title: {type: string}
        openedAt: {type: string, format: date-time}
        dueAt: {type: string, format: date-time, description: When the task times out.}
        claimedBy: {type: string, description: The user who has reserved the task.}
        show: {description: The data to show. A list omits it.}
        form: {description: The JSON Schema of the decision. A list omits it.}
        requiredToReject:
          type: array
          items: {type: string}
          description: Replaces the form's `required` if `approved` is false. A list omits it.
        request:
          $ref: '#/components/schemas/RequestDetails'
        requestTitle: {type: string, description: 'In a list, if candidates may see the request.'}
        requestedBy: {type: string, description: Present with `requestTitle`.}
        decision:
          $ref: '#/components/schemas/PastDecision'
        revision: {type: string, description: Changes with the shown values. A list omits it.}
        lineage: {type: string, description: A task that replaces this one has the same.}
        data: {description: What the caller entered into a completed task. A list omits it.}
        dataSchemas: {description: The JSON Schema of each member of `data`.}
        truncated:
          type: boolean
          description: Present if `show`, `data` or `dataSchemas` was too large to keep.
      example: &example
        {id: *id, namespace: shop, title: Refund 40 for o-7, openedAt: '2026-12-01T09:00:00.000Z'}
    PastDecision:
      type: object
      required: [decidedAt]
      properties:
        decidedAt: {type: string, format: date-time}
        answer: {description: 'The value of the field with `x-buttons`, or of `approved`.'}
        label: {type: string, description: The title of that answer.}
        reason: {type: string, description: The value of the field `reason`.}
      example: {decidedAt: '2026-12-01T10:00:00.000Z', answer: false, reason: No receipt}
    HumanTaskList:
      type: object
      required: [tasks, next]
      properties:
        tasks: {type: array, items: {$ref: '#/components/schemas/HumanTask'}}
        next: {type: string, nullable: true, description: The cursor of the next page.}
      example: {tasks: [*example], next: null}
    HumanTaskDecision:
      type: object
      additionalProperties: false
      properties:
        data: {description: 'The values for the form (default: null).'}
        revision:
          type: string
          minLength: 1
          maxLength: 128
          description: Fail with 409 unless the task still has this revision.
      example: {data: {approved: true}}
    HumanTaskChange:
      type: object
      required: [id, state, actor]
      properties:
        id: {type: string}
        state: {type: string, enum: [open, claimed, completed]}
        actor: {type: string, description: The credential that made the request.}
      example: {id: *id, state: completed, actor: clerk}
    OpenTask:
      type: object
      required: [id, namespace, title, openedAt, workflowId, users, groups, excluded]
      properties:
        id: {type: string}
        namespace: {type: string}
        title: {type: string}
        openedAt: {type: string, format: date-time}
        dueAt: {type: string, format: date-time, description: When the task times out.}
        claimedBy: {type: string, description: The user who has reserved the task.}
        workflowId: {type: string}
        users: {type: array, items: {type: string}}
        groups: {type: array, items: {type: string}}
        excluded: {type: array, items: {type: string}, description: The users in `except`.}
        unreachable:
          type: boolean
          description: Present if no credential is a candidate, apart from administrators.
      example: &open
        {id: *id, namespace: shop, title: Refund 40 for o-7, openedAt: '2026-12-01T09:00:00.000Z',
         workflowId: o-7, users: [ada], groups: [], excluded: [rex]}
    OpenTaskList:
      type: object
      required: [tasks, next]
      properties:
        tasks: {type: array, items: {$ref: '#/components/schemas/OpenTask'}}
        next: {type: string, nullable: true, description: The cursor of the next page.}
      example: {tasks: [*open], next: null}
    TaskRelease:
      type: object
      additionalProperties: false
      properties:
        reason: &reason
          {type: string, maxLength: 1024, description: For the history and the audit log.}
      example: {reason: on leave}
    TaskReassignment:
      type: object
      additionalProperties: false
      properties:
        users: {type: array, maxItems: 32, items: *name, description: The new candidates.}
        groups: {type: array, maxItems: 32, items: *name, description: The new groups.}
        fromUser:
          type: string
          minLength: 1
          maxLength: 128
          description: 'The user whom they replace (default: all candidates).'
        reason: *reason
      example: {users: [bob], fromUser: ada, reason: on leave}
