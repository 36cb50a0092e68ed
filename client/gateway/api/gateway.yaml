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
