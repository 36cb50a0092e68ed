package app;

import example.pawl.Step;
import example.pawl.StepType;
import example.pawl.Worker;
import example.pawl.function.Completed;
import example.pawl.function.SignalType;
import example.pawl.function.StepOptions;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** An order as a function. Replace the log lines with calls to your services. */
public final class Orders {
  record Cart(String item, BigDecimal amount, String address) {}

  /** An order that has expired has no address. */
  record Shipment(String shippedTo) {}

  // A compensation receives the input and the output of its step.
  static final StepType<Completed<String, Void>, Void> RELEASE = new StepType<>("release") {};
  static final StepType<Completed<BigDecimal, String>, Void> REFUND = new StepType<>("refund") {};

  static final StepType<String, Void> RESERVE =
      new StepType<>("reserve", new StepOptions().compensate(RELEASE)) {};
  static final StepType<BigDecimal, String> CHARGE =
      new StepType<>(
          "charge", new StepOptions().compensate(REFUND).attemptTimeout(Duration.ofMinutes(1))) {};
  // The point of no return: a cancel waits for the shipment, which makes the order final.
  static final StepType<String, Shipment> SHIP =
      new StepType<>("ship", new StepOptions().commitWorkflow()) {};
  static final SignalType<Void> APPROVED = new SignalType<>("approved") {};

  // Amounts and dates arrive unchanged, and no catch block can defeat a cancel.
  static final WorkflowFunction<Cart, Shipment> ORDER =
      new WorkflowFunction<>("order", "1.0.0", Orders::order) {};

  /** Stands in for the bank, which charges once for each key. */
  static final Map<String, BigDecimal> payments = new ConcurrentHashMap<>();

  private Orders() {}

  /** The function is replayed, so effects and clocks belong in steps. */
  static Shipment order(WorkflowContext ctx, Cart cart) {
    ctx.start(RESERVE, cart.item()).get();
    ctx.start(CHARGE, cart.amount()).get();

    boolean isLarge = cart.amount().compareTo(BigDecimal.valueOf(40)) > 0;
    if (isLarge && !ctx.next(APPROVED).withTimeout(Duration.ofDays(2)).await()) {
      ctx.compensate();
      return new Shipment(null);
    }

    return ctx.start(SHIP, cart.address()).get();
  }

  static Void log(Object input, Step step) {
    System.out.println(step.workflowId() + ": " + step.type() + " " + input);
    return null;
  }

  static String charge(BigDecimal amount, Step step) {
    // A step can arrive twice with the same key, so the bank charges once. An order that is
    // placed again has another key, and is paid again.
    String key = step.idempotencyKey();
    payments.putIfAbsent(key, amount);
    log(amount, step);
    return key;
  }

  static Shipment ship(String address, Step step) {
    log(address, step);
    return new Shipment(address);
  }

  static Worker register(Worker worker) {
    return worker
        .register(ORDER)
        .handle(RESERVE, Orders::log)
        .handle(RELEASE, Orders::log)
        .handle(CHARGE, Orders::charge)
        .handle(REFUND, Orders::log)
        .handle(SHIP, Orders::ship);
  }

  public static void main(String[] args) {
    System.out.println("serving; press Ctrl-C to stop");

    // The worker reads PAWL_URL and PAWL_TOKEN.
    register(Worker.builder().build()).run();
  }
}
