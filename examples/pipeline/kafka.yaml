# The mapping of pawl kafka: orders in, results out.
name: pipeline
namespace: pipeline
kafka:
  bootstrap.servers: { env: KAFKA_BROKERS }
in:
  - topic: orders
    start:
      definition: order
      workflowId: order-${ .id }
      onReuse: allow # a later upload can place it again
      # An order that an upload repeats starts one run.
      requestId: ${ $record.headers.upload // "manual" }/${ .id }
out:
  - topic: order-results
    emitted: [order.confirmed, order.rejected]
asyncapi:
  https://example.com/warehouse.yaml: warehouse.yaml
