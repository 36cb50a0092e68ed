tags:
  - {name: gateway, description: 'The gateway itself: health, metrics and browser sessions.'}
paths:
  /v1/openapi.json:
    get:
      operationId: getOpenApi
      tags: [gateway]
      summary: Get this OpenAPI document
      security: []
      responses:
        '200':
          description: The document.
          content: {application/json: {schema: {type: object, additionalProperties: true}}}
        default: &problem {$ref: '#/components/responses/Problem'}
  /v1/login:
    post:
      operationId: logIn
      tags: [gateway]
      summary: Start a browser session
      description: >-
        Sets an `HttpOnly` cookie that holds the encrypted token, and replaces the `Authorization`
        header for pages of the same origin. Programs use the header.
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [token]
              properties:
                token:
                  type: string
                  maxLength: 8192
                  description: A bearer token, or the connection string that contains it.
      responses:
        '204': {description: The session has started.}
        default: *problem
    get:
      operationId: logInWithLink
      tags: [gateway]
      summary: Start a browser session with the link that `pawl dev` prints
      security: []
      parameters:
        - name: ticket
          in: query
          required: true
          description: The link's secret. It is valid once, and only until the gateway restarts.
          schema: {type: string}
      responses:
        '303':
          description: A redirect to `/`, or to `/?login=expired` if the ticket is not valid.
        default: *problem
    delete:
      operationId: logOut
      tags: [gateway]
      summary: End the browser session
      security: []
      responses:
        '204': {description: The cookie is deleted.}
        default: *problem
  /livez:
    get:
      operationId: getLiveness
      tags: [gateway]
      summary: Check that the gateway is running
      security: []
      responses:
        '200':
          description: The gateway is running.
          content: &text {text/plain: {schema: {type: string}}}
        default: *problem
  /readyz:
    get:
      operationId: getReadiness
      tags: [gateway]
      summary: Check that the gateway can serve requests
      description: Responds with 503 while no leader is reachable, and during shutdown.
      security: []
      responses:
        '200': {description: The gateway reaches the cluster's leader., content: *text}
        default: *problem
  /metrics:
    get:
      operationId: getMetrics
      tags: [gateway]
      summary: Get the gateway's metrics
      security: []
      responses:
        '200': {description: The metrics in the Prometheus text format., content: *text}
        default: *problem
