# The top-level fields of the document, and the components that all fragments share.
openapi: 3.0.3
info:
  title: pawl HTTP API
  version: '1'
  description: |
    Deploy definitions, start and inspect workflows, run workers and operate a pawl cluster.

    - Each request acts with the permissions of its bearer token. `x-permission` names the
      permission that an operation requires.
    - Errors are `application/problem+json`. If `outcome` is `unknown`, the request may have taken
      effect; repeat it with the same `Idempotency-Key`. Only malformed HTTP and an oversized URL or
      header section are rejected without a problem body.
    - IDs, cursors, log indexes and fences are strings. Timestamps are RFC 3339 in UTC. Durations
      are milliseconds.
    - Responses are open: a later release can add fields and enum values, and clients must accept
      them. Requests are closed: an unknown field or query parameter is an error.
    - Percent-encode path parameters. A workflow ID can contain `/`, `%` and any Unicode text.
      Many clients remove the path segments `.` and `..`, so send those IDs as `;.` and `;..`.
servers:
  - url: /
security:
  - bearerToken: []
tags:
  - {name: definitions, description: Deploy and read workflow definitions.}
  - {name: workflows, description: 'Start, search and inspect workflows.'}
  - {name: control, description: 'Cancel, pause, repair, migrate and delete workflows.'}
  - {name: events, description: Send CloudEvents to workflows and read the event feed.}
  - {name: incidents, description: List and resolve the incidents that block workflows.}
  - {name: batches, description: Apply one operation to all workflows that match a query.}
  - {name: statistics, description: 'Volume, outcomes and durations of workflows and tasks.'}
  - {name: schedules, description: Control the definitions that start on a schedule.}
  - {name: workers, description: 'Run workers, and inspect workers and their queues.'}
  - {name: limits, description: 'Concurrency limits, rate limits and circuit breakers.'}
  - {name: namespaces, description: Quotas and retention rules.}
  - {name: access, description: 'Credentials, join tokens and the audit log.'}
  - {name: cluster, description: 'Cluster health, membership, node maintenance and backups.'}
paths: {}
components:
  securitySchemes:
    bearerToken:
      type: http
      scheme: bearer
      description: The token of a credential, as `pawl auth token` prints it.
  parameters:
    Namespace:
      name: namespace
      in: path
      required: true
      description: The namespace.
      schema: {type: string, pattern: '^[A-Za-z0-9][A-Za-z0-9-]{0,62}$'}
      example: shop
    NamespaceOrAll:
      name: namespace
      in: path
      required: true
      description: The namespace, or `-` for all namespaces, which requires `*/read`.
      schema: {type: string, pattern: '^(-|[A-Za-z0-9][A-Za-z0-9-]{0,62})$'}
      example: shop
    WorkflowId:
      name: workflowId
      in: path
      required: true
      description: The workflow ID. The operation applies to the newest run with this ID.
      schema: {type: string, minLength: 1, maxLength: 255}
      example: order-17
    Run:
      name: run
      in: path
      required: true
      description: The run ID.
      schema: {$ref: '#/components/schemas/Uuid'}
      example: 019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42
    # A header, because an older gateway ignores it, but rejects an unknown query or member.
    StartedRun:
      name: Pawl-Started-Run
      in: header
      description: >-
        The `run` that a start returned. The operation applies to that run, or to the newest
        continuation or fork of its function, even if another run has the workflow ID by now. A run
        of another workflow ID is not found. A run in the path takes precedence.
      schema: {$ref: '#/components/schemas/Uuid'}
    LargeValues:
      name: Pawl-Large-Values
      in: header
      description: The worker fetches omitted inputs. Otherwise it gets no step with a large input.
      schema: {type: boolean}
    IdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        Makes the request safe to repeat for 24 hours with the same credential. If the key was used
        with other content, a start or an event is rejected, and any other request counts as new.
        The content of a start is its `definition`, `version`, `workflowId` and `input`.
      schema: {type: string, minLength: 1, maxLength: 255}
    Prefer:
      name: Prefer
      in: header
      description: '`wait=S` holds the response for up to S seconds until there is a result.'
      schema: {type: string}
      example: wait=10
    Limit:
      name: limit
      in: query
      description: 'The maximum number of items in the page (default: 50).'
      schema: {type: integer, minimum: 1, maximum: 1000}
    After:
      name: after
      in: query
      description: The `next` cursor of the previous page.
      schema: {type: string, maxLength: 1024}
  headers:
    Replayable:
      description: >-
        Sent as `false` if the request had an `Idempotency-Key` and succeeded, but its response may
        not have been stored. A retry can then apply the operation again.
      schema: {type: boolean}
  responses:
    Problem:
      description: The request failed.
      headers:
        Retry-After:
          description: The number of seconds to wait before a retry.
          schema: {type: integer}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
  schemas:
    Uuid:
      type: string
      description: A UUID.
      pattern: '^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$'
    Problem:
      type: object
      description: An error response (RFC 9457).
      required: [type, title, status, detail, code, outcome, retryable]
      properties:
        type: {type: string, description: 'Always `about:blank`; use `code`.'}
        title: {type: string, description: The name of the HTTP status.}
        status: {type: integer, description: The HTTP status code.}
        detail: {type: string, description: 'What failed, and the remedy.'}
        code:
          type: string
          description: >-
            The error code, such as `INVALID`, `NOT_FOUND`, `EXISTS`, `CONFLICT`, `FORBIDDEN`,
            `QUOTA`, `NO_LEADER`, `TIMEOUT`, `WORKFLOW_FAILED` or `INCIDENT_OPEN`.
        reason:
          type: string
          description: A stable refinement of `code`, such as `run-finished`.
        values: {type: object, additionalProperties: true, description: The values of the reason.}
        outcome:
          type: string
          enum: [none, unknown, accepted]
          description: >-
            `none`: the request had no effect. `unknown`: the request may have taken effect.
            `accepted`: the request took effect, as a start whose run then failed.
        retryable: {type: boolean, description: The same request may succeed later.}
        namespace: {type: string, description: The namespace of the workflow concerned.}
        workflowId: {type: string, description: The workflow that failed or is blocked.}
        run: {type: string, description: The run that failed or is blocked.}
        error: {$ref: '#/components/schemas/WorkflowError'}
        findings:
          type: array
          description: The errors and warnings of a rejected definition.
          items: {$ref: '#/components/schemas/DefinitionFinding'}
        quota: {$ref: '#/components/schemas/ExceededQuota'}
      example:
        type: about:blank
        title: Not Found
        status: 404
        detail: there is no workflow "order-17"
        code: NOT_FOUND
        outcome: none
        retryable: false
    WorkflowError:
      type: object
      description: The error that ended a workflow. It can have additional fields.
      x-convert: verbatim
      properties:
        type: {type: string, description: A URI that a `catch` can match.}
        status: {type: integer, description: An HTTP-like status code.}
        title: {type: string}
        detail: {type: string}
        instance: {type: string, description: The path of the task that failed.}
        effect:
          type: string
          description: '`done` or `unknown`, if the failed step has or may have taken effect.'
        message: {type: string, description: 'The detail without a stack trace, if that differs.'}
        data: {description: The value that the worker or the workflow has attached.}
        dataOmitted: {type: boolean, description: 'There was data, but it exceeded the limits.'}
    ExceededQuota:
      type: object
      description: The quota that rejected a request.
      required: [name, max]
      properties:
        name: {type: string, enum: [open, starts, stored, payload, events, queued], x-from: quota}
        max: {type: integer, format: int64}
        retryAt:
          type: string
          format: date-time
          description: When the start rate allows another start.
          x-from: until
    WorkflowStatus:
      type: string
      description: >-
        A run is open while it is `running`, `waiting` (for a time or an event) or `paused` (by an
        operator or an incident). `faulted` means that it failed. `deleted` is only the response to
        a deletion.
      enum: [running, waiting, paused, completed, faulted, cancelled, terminated, deleted]
    Attributes:
      type: object
      description: Search attributes. Each value is a string, a number or a boolean.
      additionalProperties: {}
