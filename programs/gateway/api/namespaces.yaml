paths:
  /v1/quotas:
    get:
      operationId: listQuotas
      tags: [namespaces]
      summary: List the quotas of all namespaces
      x-permission: '*/read'
      responses:
        '200':
          description: The quotas and their usage.
          content: {application/json: {schema: {$ref: '#/components/schemas/QuotaList'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/namespaces/{namespace}/quota:
    parameters:
      - $ref: '#/components/parameters/Namespace'
    get:
      operationId: getQuota
      tags: [namespaces]
      summary: Get the quota and usage of a namespace
      x-permission: read
      responses: &quota
        '200':
          description: The quota and its usage.
          content: {application/json: {schema: {$ref: '#/components/schemas/Quota'}}}
        default: *problem
    put:
      operationId: setQuota
      tags: [namespaces]
      summary: Replace the quota of a namespace
      x-permission: admin
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/QuotaRequest'}}}
      responses: *quota
    delete:
      operationId: deleteQuota
      tags: [namespaces]
      summary: Remove the quota of a namespace
      x-permission: admin
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204': {description: The quota was removed.}
        default: *problem
  /v1/namespaces/{namespace}/event-usage:
    get:
      operationId: getEventUsage
      tags: [namespaces]
      summary: Get the event budget of a namespace and its usage
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/Namespace'
      responses:
        '200':
          description: The usage. Every namespace has an event budget, with or without a quota.
          content: {application/json: {schema: {$ref: '#/components/schemas/EventUsage'}}}
        default: *problem
  /v1/namespaces/{namespace}/retention:
    get:
      operationId: getRetention
      tags: [namespaces]
      summary: List retention rules
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
      responses: &retention
        '200':
          description: The rules. Without a rule, finished workflows are kept forever.
          content: {application/json: {schema: {$ref: '#/components/schemas/Retention'}}}
        default: *problem
    put:
      operationId: setRetention
      tags: [namespaces]
      summary: Set how long finished workflows are kept
      x-permission: control
      parameters: &rule
        - $ref: '#/components/parameters/Namespace'
        - name: definition
          in: query
          description: "The definition of the rule (default: the namespace's own rule)."
          schema: {type: string, minLength: 1, maxLength: 128}
        - $ref: '#/components/parameters/AnyIdempotencyKey'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/RetentionRequest'}}}
      responses: *retention
    delete:
      operationId: deleteRetention
      tags: [namespaces]
      summary: Remove a retention rule
      x-permission: control
      parameters: *rule
      responses: *retention
  /v1/namespaces/{namespace}/retention/suspend:
    post:
      operationId: suspendRetention
      tags: [namespaces]
      summary: Suspend the retention rules of a namespace that is archived
      description: Explicit deletions still work.
      x-permission: control
      parameters: &suspension
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/AnyIdempotencyKey'
      responses: *retention
  /v1/namespaces/{namespace}/retention/resume:
    post:
      operationId: resumeRetention
      tags: [namespaces]
      summary: Apply suspended retention rules again
      x-permission: control
      parameters: *suspension
      responses: *retention
components:
  schemas:
    QuotaRequest:
      type: object
      description: An omitted setting is unlimited, unless it has a default.
      additionalProperties: false
      minProperties: 1
      properties:
        maxOpen: &positive {type: integer, format: int64, minimum: 1, description: Open workflows.}
        maxStoredBytes: {<<: *positive, description: 'State, data and histories of all workflows.'}
        maxPayloadBytes: {<<: *positive, description: 'One input, step output, signal or event.'}
        maxStarts: {<<: *positive, maximum: 1000000, description: Starts in `startWindowMs`.}
        startWindowMs: {<<: *positive, maximum: 86400000, description: 'Default: 1000.'}
        startBurst: {<<: *positive, description: 'Simultaneous starts (default: `maxStarts`).'}
        maxEventBytes: {<<: *positive, description: 'The budget of kept events (default: 1 GiB).'}
        dedupMs:
          <<: *positive
          minimum: 10000
          maximum: 604800000
          description: "How long an event's ID outlives the event (default: one hour)."
      example: {maxOpen: 1000, maxStarts: 100, maxPayloadBytes: 65536}
    Quota:
      type: object
      description: A null maximum is unlimited.
      required: [namespace, open, storedBytes, usageComplete, missed, maxOpen, maxStoredBytes,
                 maxPayloadBytes, maxStarts, startWindowMs, startBurst]
      properties:
        namespace: {type: string}
        open: {type: integer, format: int64, description: The number of open workflows.}
        storedBytes: {type: integer, format: int64}
        usageComplete:
          type: boolean
          description: False while workflows from before the quota are being counted.
          x-from: isCounted
        missed:
          type: integer
          format: int64
          description: The children, scheduled starts and events that the quota dropped.
        maxOpen: &max {type: integer, format: int64, nullable: true, x-from: openMax}
        maxStoredBytes: {<<: *max, x-from: storedBytesMax}
        maxPayloadBytes: {<<: *max, x-from: payloadBytesMax}
        maxStarts: {<<: *max, x-from: startsMax}
        startWindowMs: {<<: *max, x-from: startsMs}
        startBurst: {<<: *max, x-from: burst}
        eventBytes: {type: integer, format: int64, description: The used part of the event budget.}
        maxEventBytes: {type: integer, format: int64, x-from: eventBytesMax}
        dedupMs: {type: integer, format: int64}
      example: &example
        {namespace: shop, open: 12, storedBytes: 48000, usageComplete: true, missed: 0,
         maxOpen: 1000, maxStoredBytes: null, maxPayloadBytes: 65536, maxStarts: 100,
         startWindowMs: 1000, startBurst: 100, eventBytes: 9000, maxEventBytes: 1073741824,
         dedupMs: 3600000}
    EventUsage:
      type: object
      required: [namespace, count, usedBytes, budgetBytes]
      properties:
        namespace: {type: string}
        count: {type: integer, format: int64, description: The number of kept events.}
        usedBytes:
          type: integer
          format: int64
          description: The size of the kept events, plus 256 bytes for each.
        budgetBytes: {type: integer, format: int64}
      example: {namespace: shop, count: 20, usedBytes: 9000, budgetBytes: 1073741824}
    QuotaList:
      type: object
      required: [quotas, hasMore]
      x-dropped: [events]
      properties:
        quotas: {type: array, items: {$ref: '#/components/schemas/Quota'}}
        hasMore: &hasMore {type: boolean, description: The list is incomplete., x-from: areMore}
      example: {quotas: [*example], hasMore: false}
    RetentionRequest:
      type: object
      additionalProperties: false
      required: [keepMs]
      properties:
        keepMs:
          type: integer
          format: int64
          nullable: true
          minimum: 10000
          description: The retention period, rounded up to whole seconds. Null means forever.
        keepFailedMs:
          type: integer
          format: int64
          nullable: true
          minimum: 10000
          description: 'A longer period for failed runs (default: unchanged). Null means forever.'
      example: {keepMs: 2592000000}
    RetentionRule:
      type: object
      required: [definition, keepMs]
      properties:
        namespace: {type: string, description: Present in the list of all namespaces.}
        definition:
          type: string
          nullable: true
          description: Null for the rule of all definitions that have none of their own.
        keepMs:
          type: integer
          format: int64
          nullable: true
          description: Null means forever.
          x-from: keepSeconds
          x-convert: seconds
        keepFailedMs:
          type: integer
          format: int64
          nullable: true
          description: The period for failed runs, if the rule has one. Null means forever.
          x-from: keepFailedSeconds
          x-convert: seconds
    Retention:
      type: object
      required: [namespace, rules, applied]
      properties:
        namespace: {type: string, nullable: true, description: Null for all namespaces.}
        rules: {type: array, items: {$ref: '#/components/schemas/RetentionRule'}}
        applied:
          type: boolean
          description: The rules also cover the workflows that finished before the last change.
          x-from: inForce
        suspended:
          type: array
          items: {type: string}
          description: The namespaces whose rules are suspended for archiving, if there are any.
        hasMore: *hasMore
      example: {namespace: shop, rules: [{definition: null, keepMs: 2592000000}], applied: true}
