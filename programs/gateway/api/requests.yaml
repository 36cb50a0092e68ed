paths:
  /v1/namespaces/{namespace}/request-forms:
    get:
      operationId: listRequestForms
      tags: [workflows]
      summary: List the forms from which the caller can submit a request
      x-permission: request
      parameters: &listing
        - name: namespace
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
      parameters: *listing
      responses:
        '200':
          description: A page.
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
        - name: id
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
    SubmittedRequest:
      type: object
      required: [id, namespace, definition, title, status, submittedAt]
      properties:
        id: {type: string}
        namespace: {type: string}
        definition: {type: string}
        title: {type: string}
        status: {type: string, enum: [running, completed, failed, cancelled]}
        submittedAt: {type: string, format: date-time}
        finishedAt: {type: string, format: date-time}
        outcome: {description: The declared fields of the output of a completed run.}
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
