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
out:
  - topic: order-results
    emitted: [order.confirmed, order.rejected]
asyncapi:
  https://example.com/warehouse.yaml: warehouse.yaml
