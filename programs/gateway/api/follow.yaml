paths:
  /v1/namespaces/{namespace}/workflows/{workflowId}/follow:
    parameters: &workflow
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/WorkflowId'
    get: &follow
      operationId: followWorkflow
      tags: [workflows]
      summary: Follow a workflow live
      description: >-
        Sends server-sent events until the result, across continuations. Each has an ID from which
        the stream resumes, and a `FollowEvent` as its data. The event `problem` ends a stream.
      x-permission: read
      parameters:
        - &after
          name: after
          in: query
          description: The ID of the last event that was read.
          schema: {type: string, maxLength: 2048}
        - &lastEventId
          name: Last-Event-ID
          in: header
          description: Overrides `after`.
          schema: {type: string, maxLength: 2048}
        - name: token
          in: query
          description: A token of `createFollowToken`, in place of a credential.
          schema: {type: string}
        - &children
          name: children
          in: query
          description: >-
            Also send the chunks and the progress of awaited children and their descendants. With a
            token, only the token decides.
          schema: {type: boolean}
      responses:
        '200':
          description: The events.
          content: {text/event-stream: {schema: {$ref: '#/components/schemas/FollowEvent'}}}
        '204': {description: The ID is that of the result.}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/runs/{run}/follow:
    parameters:
      - $ref: '#/components/parameters/NamespaceOrAll'
      - $ref: '#/components/parameters/Run'
    get: {<<: *follow, operationId: followRun, parameters: [*after, *lastEventId, *children]}
  /v1/namespaces/{namespace}/workflows/{workflowId}/follow-tokens:
    parameters: *workflow
    post:
      operationId: createFollowToken
      tags: [workflows]
      summary: Issue a token that can only follow this workflow
      x-permission: read
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/FollowTokenRequest'}}}
      responses:
        '201':
          description: The token.
          content: {application/json: {schema: {$ref: '#/components/schemas/FollowToken'}}}
        default: *problem
components:
  schemas:
    FollowEvent:
      type: object
      required: [event]
      properties:
        event:
          type: string
          description: >-
            `status`, `state`, `attempt`, `chunk`, `progress`, `gap`, `attempt-end` or `result`.
            Ignore any other.
        workflowId: {type: string, description: The descendant to which an `attempt` belongs.}
        run: {type: string}
        status: {$ref: '#/components/schemas/WorkflowStatus'}
        state: {description: What the function exposes.}
        oversizedState: {type: integer, description: The size of a state that is too large.}
        stream: {type: string, description: Identifies the attempt.}
        name: {type: string, description: The name of its step.}
        type: {type: string, description: The type of its step.}
        step: {type: integer}
        attempt: {type: integer}
        index: {type: integer, format: int64, description: 'The number of the chunk, from 0.'}
        data: {description: The chunk.}
        progress: {description: The newest progress value.}
        missed: {type: integer, format: int64, description: How many chunks are missing.}
        complete: {type: boolean, description: The reader has the attempt's last chunk.}
        succeeded: {type: boolean, description: It has completed its step; absent if unknown.}
        output: {description: The output of a completed workflow.}
        error: {$ref: '#/components/schemas/WorkflowError'}
      example: {event: chunk, stream: 21-0, name: answer, index: 0, data: Hello}
    FollowTokenRequest:
      type: object
      additionalProperties: false
      properties:
        ttlMs:
          type: integer
          minimum: 1
          maximum: 86400000
          description: 'How long the token lasts (default: one hour).'
        progress: {type: boolean, description: The holder also gets the steps' progress.}
        children: {type: boolean, description: The holder also gets the descendants' chunks.}
        run:
          type: string
          description: 'The run to follow, which must have this workflow ID (default: the newest).'
      example: {ttlMs: 600000}
    FollowToken:
      type: object
      required: [token, expiresAt, path]
      properties:
        token: {type: string}
        expiresAt: {type: string, format: date-time}
        path: {type: string, description: 'The path and query to follow, including the token.'}
      example:
        token: pft_nZ3k
        expiresAt: '2026-01-05T10:00:00.000Z'
        path: /v1/namespaces/shop/workflows/chat-17/follow?token=pft_nZ3k
