paths:
  /v1/whoami:
    get:
      operationId: whoami
      tags: [access]
      summary: Get your credential and its permissions
      responses:
        '200':
          description: The credential of the bearer token.
          content: {application/json: {schema: {$ref: '#/components/schemas/Credential'}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/permission-check:
    get:
      operationId: checkPermission
      tags: [access]
      summary: Check whether you have a permission
      parameters:
        - name: permission
          in: query
          required: true
          description: One or more permissions, separated by commas. You must have all of them.
          schema: {type: string, minLength: 1, maxLength: 4096}
          example: start
        - name: namespace
          in: query
          description: 'The namespace of permissions that name none (default: `default`).'
          schema: {type: string, minLength: 1, maxLength: 63}
      responses:
        '200':
          description: The result of the check.
          content: {application/json: {schema: {$ref: '#/components/schemas/PermissionCheck'}}}
        default: *problem
  /v1/credentials:
    post:
      operationId: createCredential
      tags: [access]
      summary: Create a credential
      description: >-
        The cluster does not store the secret. If the response is lost, repeat the request with the
        same `Idempotency-Key` to get the same credential and secret.
      x-permission: admin
      parameters:
        - $ref: '#/components/parameters/AnyIdempotencyKey'
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: '#/components/schemas/CredentialRequest'}}}
      responses:
        '201':
          description: The credential and its secret.
          content: {application/json: {schema: {$ref: '#/components/schemas/NewCredential'}}}
        default: *problem
    get: &list
      operationId: listCredentials
      tags: [access]
      summary: List credentials and join tokens
      x-permission: admin
      parameters: &page
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
      responses:
        '200':
          description: A page. It can be short or empty although `next` is not null.
          content: {application/json: {schema: {$ref: '#/components/schemas/CredentialList'}}}
        default: *problem
  /v1/credentials/{name}:
    delete: &revoke
      operationId: revokeCredential
      tags: [access]
      summary: Revoke a credential immediately
      x-permission: admin
      parameters: &named
        - name: name
          in: path
          required: true
          description: The name of the credential or join token.
          schema: {type: string, minLength: 1, maxLength: 128}
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '204':
          description: It is revoked on all nodes.
          headers:
            Pawl-Revoked:
              description: Sent as `false` if no credential had the name, which is only blocked.
              schema: {type: boolean}
        default: *problem
  /v1/credentials/{name}/unblock:
    post:
      operationId: unblockCredential
      tags: [access]
      summary: Allow a revoked name to be issued again
      description: Revoking an issued credential blocks its name and its holder until this call.
      x-permission: admin
      parameters: *named
      responses:
        '204': {description: The holder can sign in again.}
        default: *problem
  /v1/issued-credentials:
    get:
      <<: *list
      operationId: listIssuedCredentials
      summary: List issued credentials and blocked names, by name
      parameters:
        - name: prefix
          in: query
          description: Only names that start with this string.
          schema: {type: string, minLength: 1, maxLength: 128}
          example: 'sso:'
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
  /v1/join-tokens:
    post:
      operationId: createJoinToken
      tags: [access]
      summary: Create a token with which a node joins the cluster
      description: Only a repetition with the same `Idempotency-Key` returns the token again.
      x-permission: admin
      parameters:
        - $ref: '#/components/parameters/AnyIdempotencyKey'
      requestBody:
        content: {application/json: {schema: {$ref: '#/components/schemas/JoinTokenRequest'}}}
      responses:
        '201':
          description: The join token.
          content: {application/json: {schema: {$ref: '#/components/schemas/NewJoinToken'}}}
        default: *problem
    get: {<<: *list, operationId: listJoinTokens, summary: List join tokens}
  /v1/join-tokens/{name}:
    delete: {<<: *revoke, operationId: revokeJoinToken, summary: Revoke a join token}
  /v1/audit:
    get:
      operationId: listAuditRecords
      tags: [access]
      summary: List administrative operations, newest first
      x-permission: admin
      parameters: *page
      responses:
        '200':
          description: A page of the audit log.
          content: {application/json: {schema: {$ref: '#/components/schemas/AuditRecordList'}}}
        default: *problem
components:
  parameters:
    # For operations that ignored the header in release 0.2.0, and therefore accepted any value.
    AnyIdempotencyKey:
      name: Idempotency-Key
      in: header
      description: >-
        Makes the request safe to repeat for 24 hours with the same credential. If the key was used
        with other content, the request counts as new.
      schema: {type: string}
  schemas:
    PermissionCheck:
      type: object
      required: [allowed]
      properties:
        allowed: {type: boolean}
      example: {allowed: true}
    Credential:
      type: object
      required: [name, kind, keyPrefix, permissions, createdBy, createdAt, expiresAt, nodes, used]
      properties:
        name: {type: string}
        kind:
          type: string
          enum: [user, service, worker, join-token]
          x-values: {person: user, token: join-token}
        keyPrefix: &keyPrefix
          type: string
          description: The first half of the credential's public key, in hexadecimal.
          x-from: key
        permissions:
          type: array
          description: >-
            Each is `NAMESPACE/VERB`, `NAMESPACE/serve:TYPE`, `issue:PREFIX:*`, `join` or `admin`.
          items: {type: string}
          x-from: can
        groups: {type: array, items: {type: string}, description: The groups for human tasks.}
        email: {type: string, description: The holder's address.}
        blocked: {type: boolean, description: The name cannot be issued until it is unblocked.}
        createdBy: {type: string}
        createdAt: {type: string, format: date-time, nullable: true}
        expiresAt: &expiresAt {type: string, format: date-time, nullable: true}
        nodes: {type: array, items: {type: string}, description: The nodes that a token admits.}
        used: {type: boolean, description: A node has joined with this token.}
      example: &credential
        name: till-3
        kind: service
        keyPrefix: 9f2c41d07be35a6688c1f04a2d9e7b53
        permissions: [shop/start, shop/read]
        createdBy: administrator
        createdAt: &time '2026-12-01T09:00:00.000Z'
        expiresAt: null
        nodes: []
        used: false
    CredentialList:
      type: object
      required: [credentials, next]
      properties:
        credentials: {type: array, items: {$ref: '#/components/schemas/Credential'}}
        next: &next {type: string, nullable: true, description: The cursor of the next page.}
      example: {credentials: [*credential], next: null}
    CredentialRequest:
      type: object
      additionalProperties: false
      required: [permissions]
      properties:
        name: &name {type: string, minLength: 1, maxLength: 128, description: 'Default: generated.'}
        permissions:
          type: array
          minItems: 1
          maxItems: 32
          description: >-
            `start`, `signal`, `control`, `read`, `observe`, `deploy`, `serve:TYPE`, `call:TYPE`,
            `work`, `request`, `callback` or `admin`, optionally after `<namespace>/`. Namespaces
            and step types can end in `*`. Also `issue:PREFIX:*`.
          items: {type: string, minLength: 1}
        email: {type: string, maxLength: 254, description: "The holder's address, for requests."}
        groups:
          type: array
          maxItems: 256
          description: The groups whose human tasks it may complete. Needs `work`.
          items: {type: string, maxLength: 128}
        namespace:
          type: string
          maxLength: 63
          pattern: '^([A-Za-z0-9][A-Za-z0-9-]*[*]?|[*])$'
          description: 'The namespace of permissions that name none (default: `default`).'
        kind:
          type: string
          enum: [user, service, worker]
          description: 'Default: `worker` if it can serve, otherwise `user`.'
        ttlMs: &ttl
          type: integer
          format: int64
          minimum: 1
          maximum: 3153600000000 # 100 years
          description: 'The lifetime (default: unlimited).'
      example: {name: till-3, kind: service, namespace: shop, permissions: [start, read]}
    NewCredential:
      type: object
      required: [name, expiresAt, token, connection]
      properties:
        name: {type: string}
        expiresAt: *expiresAt
        token: {type: string, description: The bearer token. It is a secret.}
        connection:
          type: string
          description: The connection string for `pawl` and libpawl. It contains the secret.
      example:
        name: till-3
        expiresAt: null
        token: SECRET
        connection: pawl://10.0.0.1:4770/shop?cluster=KEY&secret=SECRET
    JoinTokenRequest:
      type: object
      additionalProperties: false
      properties:
        name: *name
        nodes:
          type: array
          maxItems: 9
          description: 'The names of the nodes to admit repeatedly (default: any one node, once).'
          items: {type: string, minLength: 1, maxLength: 128}
        ttlMs: {<<: *ttl, description: 'The lifetime (default: one hour; with `nodes`, unlimited).'}
      example: {ttlMs: 900000}
    NewJoinToken:
      type: object
      required: [name, expiresAt, token]
      properties:
        name: {type: string}
        expiresAt: *expiresAt
        token: {type: string, description: The argument of `pawl cluster join`. It is a secret.}
      example: {name: token-5c1e09ab, expiresAt: *time, token: pawl1SECRET}
    AuditRecord:
      type: object
      required: [id, time, actor, keyPrefix, operation, detail]
      properties:
        id: {type: string, description: An increasing number., x-from: number}
        time: {type: string, format: date-time, x-from: at}
        actor: {type: string, description: The name of the credential., x-from: by}
        keyPrefix: *keyPrefix
        operation:
          type: string
          description: Such as `definition-deployed`, `credential-created` or `batch-started`.
          x-from: act
          x-values:
            batch-begun: batch-started
            backup-made: backup-created
            voters-wanted: voters-changed
        detail: {type: string}
        reason: {type: string, description: The reason that was given.}
        namespace: {type: string, description: Absent for an operation on the cluster.}
        count:
          type: integer
          description: >-
            The number of resolved incidents, or of operations on schedules with a key. It can rise
            for a minute.
    AuditRecordList:
      type: object
      required: [records, next]
      properties:
        records: {type: array, items: {$ref: '#/components/schemas/AuditRecord'}, x-from: acts}
        next: *next
      example:
        records:
          - {id: '7', time: *time, actor: till-3, keyPrefix: 9f2c41d07be35a6688c1f04a2d9e7b53,
             operation: definition-deployed, detail: shop/order 1.0.0}
        next: null
