paths:
  /v1/namespaces/{namespace}/calls:
    post:
      operationId: sendCalls
      tags: [workflows]
      summary: Send many starts, signals, waits, polls or reports
      description: >-
        Runs the calls concurrently, each as if it were a request of its own: with the permission,
        the idempotency key, the limits and the errors of its operation. If the response is a
        problem, no call has run.
      parameters:
        - name: namespace
          in: path
          required: true
          description: The namespace, or `-` if the path of each call starts with its own.
          schema: {type: string, pattern: '^(-|[A-Za-z0-9][A-Za-z0-9-]{0,62})$'}
          example: shop
        - $ref: '#/components/parameters/LargeValues'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/CallsRequest'}}}
      responses:
        '200':
          description: >-
            An empty line, and then a line of JSON for each call as soon as it finishes: its `index`
            in the request, its `status`, `retryAfterMs` if it can be retried, and last the `body`
            of its response. If the stream breaks, a call without a line has an unknown outcome.
          content: {application/x-ndjson: {schema: {type: string}}}
        default: {$ref: '#/components/responses/Problem'}
components:
  schemas:
    CallsRequest:
      type: object
      additionalProperties: false
      required: [calls]
      properties:
        calls:
          type: array
          minItems: 1
          maxItems: 256
          items: {$ref: '#/components/schemas/CombinedCall'}
      example:
        calls:
          - {method: POST, path: workflows, idempotencyKey: order-18, body: {definition: order}}
          - {method: GET, path: workflows/order-17/result}
    CombinedCall:
      type: object
      additionalProperties: false
      required: [method, path]
      properties:
        method: {type: string, enum: [GET, POST]}
        path:
          type: string
          minLength: 1
          maxLength: 2048
          description: >-
            The percent-encoded path and query, relative to the namespace, of `startWorkflow`,
            `signalWorkflow`, `signalRun`, `signalWithStart`, `getWorkflowResult`, `getRunResult`,
            `pollSteps` or `reportSteps`.
        idempotencyKey: {type: string, maxLength: 2048, description: Its `Idempotency-Key` header.}
        traceparent: {type: string, maxLength: 2048, description: Its `traceparent` header.}
        startedRun: {type: string, maxLength: 2048, description: Its `Pawl-Started-Run` header.}
        waitMs:
          type: integer
          minimum: 0
          maximum: 300000
          description: 'Its `Prefer: wait` header. The time is rounded up to seconds.'
        body: {description: Its JSON body.}
