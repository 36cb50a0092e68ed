package app;

import example.pawl.Step;
import example.pawl.StepException;
import example.pawl.StepType;
import example.pawl.Worker;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Serves the steps of workflows/order.yaml. Replace the log lines with calls to your services. */
public final class Orders {
  record Charge(BigDecimal amount) {}

  record Payment(String paymentId) {}

  record Parcel(String address) {}

  record Shipment(String shippedTo) {}

  /** Stands in for the bank, which charges once for each key. */
  static final Map<String, Charge> payments = new ConcurrentHashMap<>();

  private Orders() {}

  static Object log(Object input, Step step) {
    System.out.println(step.workflowId() + ": " + step.type() + " " + input);
    return input;
  }

  static Payment charge(Charge charge, Step step) {
    // A step can arrive twice with the same key, so the bank charges once. An order that is
    // placed again has another key, and is paid again.
    String key = step.idempotencyKey();
    payments.putIfAbsent(key, charge);
    log(charge, step);
    return new Payment(key);
  }

  static Shipment ship(Parcel parcel, Step step) {
    if (parcel.address() == null) {
      throw new StepException("validation", "the order has no address").nonRetryable();
    }
    log(parcel, step);
    return new Shipment(parcel.address());
  }

  static Worker register(Worker worker) {
    for (String type : List.of("reserve", "release", "refund")) {
      worker.handle(new StepType<Object, Object>(type) {}, Orders::log);
    }
    worker.handle(new StepType<Charge, Payment>("charge") {}, Orders::charge);
    return worker.handle(new StepType<Parcel, Shipment>("ship") {}, Orders::ship);
  }

  public static void main(String[] args) {
    System.out.println("serving; press Ctrl-C to stop");

    // The worker reads PAWL_URL and PAWL_TOKEN.
    register(Worker.builder().build()).run();
  }
}
