paths:
  /v1/namespaces/{namespace}/definitions:
    post:
      operationId: deployDefinition
      tags: [definitions]
      summary: Deploy a definition
      description: >-
        The body is the definition as YAML or JSON, and its `document.namespace` must equal the
        namespace in the path. A version is immutable, so repeating a deployment is harmless. If
        the definition is invalid, the problem lists its `findings`. The gateway does not fetch
        reusable tasks; deploy a definition that calls remote ones with `pawl def deploy`.
      x-permission: deploy
      parameters:
        - $ref: '#/components/parameters/Namespace'
        - $ref: '#/components/parameters/AnyIdempotencyKey'
        - name: pedantic
          in: query
          description: Reject the definition if lint has any finding. The problem lists them.
          schema: {type: boolean}
      requestBody:
        required: true
        content:
          application/yaml:
            schema: {type: string}
            example: &source |
              document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0' }
              do:
                - charge: {call: payment.charge, with: {amount: '${ .total }'}}
          application/json:
            x-raw: true
            schema: {type: object, additionalProperties: {}}
            example: &document
              document: { dsl: '1.0.3', namespace: shop, name: order, version: '1.0.0' }
              do:
                - charge: {call: payment.charge, with: {amount: '${ .total }'}}
      responses:
        '200':
          description: The same version was already deployed.
          content: &deployment
            application/json: {schema: {$ref: '#/components/schemas/Deployment'}}
        '201': {description: The version was deployed., content: *deployment}
        default: &problem {$ref: '#/components/responses/Problem'}
    get:
      operationId: listDefinitions
      tags: [definitions]
      summary: List definition versions
      description: The list is ordered by namespace, name and the text of the version.
      x-permission: read
      parameters:
        - $ref: '#/components/parameters/NamespaceOrAll'
        - name: name
          in: query
          description: List only the versions of this definition.
          schema: {type: string, maxLength: 128}
        - $ref: '#/components/parameters/Limit'
        - $ref: '#/components/parameters/After'
      responses:
        '200':
          description: A page of versions.
          content: {application/json: {schema: {$ref: '#/components/schemas/DefinitionList'}}}
        default: *problem
  /v1/namespaces/{namespace}/definitions/{name}:
    parameters:
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/DefinitionName'
    get:
      operationId: getDefinition
      tags: [definitions]
      summary: Get the latest release of a definition
      x-permission: read
      responses: &definition
        '200':
          description: The definition.
          content: {application/json: {schema: {$ref: '#/components/schemas/Definition'}}}
        default: *problem
  /v1/namespaces/{namespace}/definitions/{name}/versions/{version}:
    parameters: &version
      - $ref: '#/components/parameters/Namespace'
      - $ref: '#/components/parameters/DefinitionName'
      - name: version
        in: path
        required: true
        description: The version.
        schema: {type: string, minLength: 1, maxLength: 128}
        example: 1.0.0
    get:
      operationId: getDefinitionVersion
      tags: [definitions]
      summary: Get one version of a definition
      x-permission: read
      responses: *definition
    delete:
      operationId: deleteDefinitionVersion
      tags: [definitions]
      summary: Delete one version of a definition
      description: >-
        The request is rejected with 409 while a stored run, a schedule or another definition names
        the version. If the version was the latest, the next one takes its place, with its schedule
        and limits. A deleted version can be deployed again with other content.
      x-permission: deploy
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The version was deleted.
          content: {application/json: {schema: {$ref: '#/components/schemas/DefinitionDeletion'}}}
        default: *problem
  /v1/namespaces/{namespace}/definitions/{name}/versions/{version}/withdraw:
    parameters: *version
    post: &withdraw
      operationId: withdrawDefinitionVersion
      tags: [definitions]
      summary: Withdraw a version, so that new starts use the one before it
      description: >-
        The highest release that is not withdrawn becomes the latest, with its schedule and limits.
        Open runs, and starts that name the version, still use it. The request is rejected with 409
        if no release would remain.
      x-permission: deploy
      parameters:
        - $ref: '#/components/parameters/IdempotencyKey'
      responses:
        '200':
          description: The state of the version.
          content: {application/json: {schema: {$ref: '#/components/schemas/DefinitionWithdrawal'}}}
        default: *problem
  /v1/namespaces/{namespace}/definitions/{name}/versions/{version}/restore:
    parameters: *version
    post:
      <<: *withdraw
      operationId: restoreDefinitionVersion
      summary: Reverse the withdrawal of a version
      description: If the version is the highest release, it becomes the latest again.
components:
  parameters:
    DefinitionName:
      name: name
      in: path
      required: true
      description: The name of the definition.
      schema: {type: string, minLength: 1, maxLength: 128}
      example: order
  schemas:
    Deployment:
      type: object
      required: [namespace, name, version, existing, warnings]
      properties:
        namespace: {type: string}
        name: {type: string}
        version: {type: string}
        existing: {type: boolean, description: The same version was already deployed.}
        warnings:
          type: array
          description: The warnings of the cluster. Lint also checks for those that have a position.
          items: {$ref: '#/components/schemas/DefinitionWarning'}
        findings:
          type: array
          description: The first 100 findings of lint, without the accepted ones.
          items: {$ref: '#/components/schemas/Finding'}
      example: {namespace: shop, name: order, version: 1.0.0, existing: false, warnings: [],
                findings: []}
    DefinitionDeletion:
      type: object
      required: [namespace, name, version, latest, scheduled]
      properties:
        namespace: {type: string}
        name: {type: string}
        version: {type: string}
        latest: {type: string, nullable: true, description: The latest of the remaining versions.}
        scheduled: {type: boolean, description: That version has a schedule.}
      example: {namespace: shop, name: order, version: 1.0.0, latest: 1.1.0, scheduled: false}
    DefinitionWithdrawal:
      type: object
      required: [namespace, name, version, withdrawn, latest, scheduled]
      properties:
        namespace: {type: string}
        name: {type: string}
        version: {type: string}
        withdrawn: {type: boolean}
        latest: {type: string, description: The version that new starts use.}
        scheduled: {type: boolean, description: That version has a schedule.}
      example: {namespace: shop, name: order, version: 1.1.0, withdrawn: true, latest: 1.0.0,
                scheduled: false}
    DefinitionWarning:
      type: object
      description: Something that is valid but probably unintended.
      required: [message, line, column]
      properties: &finding
        message: {type: string, x-from: text}
        reason: {type: string, description: 'The stable reason, such as `no-timeout`.'}
        values: {type: object, additionalProperties: true, description: The values of the reason.}
        line: {type: integer, description: 'From 1, or 0 if there is no source position.'}
        column: {type: integer, description: 'From 1, or 0 if there is no source position.'}
    DefinitionFinding:
      type: object
      description: An error or a warning in the text of a definition.
      required: [severity, message, line, column]
      properties:
        severity: {type: string, enum: [error, warning]}
        <<: *finding
        code: {type: string, description: The rule of a warning about data or control flow.}
    DefinitionSummary:
      type: object
      required: [namespace, name, version, deployedAt]
      properties:
        <<: &summary
          namespace: {type: string}
          name: {type: string}
          version: {type: string}
          deployedAt: {type: string, format: date-time}
        withdrawn: &withdrawn {type: boolean, description: Only starts that name it use it.}
    DefinitionList:
      type: object
      required: [definitions, next]
      properties:
        definitions: {type: array, items: {$ref: '#/components/schemas/DefinitionSummary'}}
        next: {type: string, nullable: true, description: The cursor of the next page.}
      example:
        definitions:
          - &order
            {namespace: shop, name: order, version: 1.0.0, deployedAt: '2026-12-01T09:00:00.000Z'}
        next: null
    Definition:
      type: object
      required: [namespace, name, version, deployedAt, definition]
      properties:
        <<: *summary
        definition: {type: object, additionalProperties: {}, description: The parsed definition.}
        source:
          type: string
          description: >-
            The text as it was deployed, with its comments. Absent if the cluster did not store
            source text at that time.
        withdrawn: *withdrawn
      example: {<<: *order, definition: *document, source: *source}
