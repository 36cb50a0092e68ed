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
      description: Copies of the cookie stop working too, unless the answer is an error.
      security: []
      responses:
        '204': {description: The cookie is deleted.}
        default: *problem
  /v1/sso:
    get:
      operationId: listSsoProviders
      tags: [gateway]
      summary: List the identity providers through which a browser can log in
      security: []
      responses:
        '200':
          description: The providers; none without single sign-on.
          content:
            application/json:
              schema:
                type: object
                required: [providers]
                properties:
                  providers:
                    type: array
                    items:
                      type: object
                      required: [issuer, label]
                      properties:
                        issuer: {type: string, description: The issuer's URL.}
                        label: {type: string, description: The name on the login page.}
              example:
                providers: [{issuer: 'https://login.example.com/realms/shop', label: Shop account}]
        default: *problem
  /v1/sso/login:
    get:
      operationId: startSsoLogin
      tags: [gateway]
      summary: Send a browser to its identity provider
      security: []
      parameters:
        - name: issuer
          in: query
          description: The issuer's URL. The default is the first provider.
          schema: {type: string}
        - name: return
          in: query
          description: The console path to open afterwards. Any other target is replaced by `/`.
          schema: {type: string}
      responses:
        '303':
          description: >-
            A redirect to the provider, or after a failure to the return path with the parameter
            `login`.
        default: *problem
  /v1/sso/callback:
    get:
      operationId: finishSsoLogin
      tags: [gateway]
      summary: Start a browser session with the response of an identity provider
      description: The provider sends the browser here. Other query parameters are ignored.
      security: []
      x-open-query: true
      parameters:
        - {name: code, in: query, description: The authorization code., schema: {type: string}}
        - {name: state, in: query, description: Identifies the login., schema: {type: string}}
        - {name: iss, in: query, description: The issuer's URL., schema: {type: string}}
        - {name: error, in: query, description: The provider's error code., schema: {type: string}}
      responses:
        '303':
          description: >-
            A redirect to the return path. After a failure, its parameter `login` is `sso-expired`,
            `sso-denied`, `sso-failed` or `sso-unavailable`.
        default: *problem
  /v1/sso/logout:
    get:
      operationId: startSsoLogout
      tags: [gateway]
      summary: Send a browser to the logout page of its identity provider
      description: Open this after `DELETE /v1/login`, which ends the session at the gateway.
      security: []
      responses:
        '303':
          description: A redirect to the provider if its login has `logout`, and otherwise to `/`.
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
