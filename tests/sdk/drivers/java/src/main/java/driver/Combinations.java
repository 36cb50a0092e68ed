package driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.Definition;
import example.pawl.PawlException;
import example.pawl.StepEffect;
import example.pawl.StepException;
import example.pawl.StepType;
import example.pawl.function.ChildOptions;
import example.pawl.function.FunctionOptions;
import example.pawl.function.RunLimit;
import example.pawl.function.SignalType;
import example.pawl.function.StepOptions;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.function.WorkflowFuture;
import example.pawl.test.Sandbox;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the generated programs in the sandbox. tests/sdk/combinations/README.md describes them. */
public final class Combinations {
  record Order(String label, String kind, String result, String version) {}

  private static final StepType<Order, String> WORK = new StepType<>("work") {};
  private static final StepType<Object, Void> UNDO = new StepType<>("undo") {};
  private static final SignalType<Void> GO = new SignalType<>("go") {};

  private Combinations() {}

  public static void main(String[] args) {
    new BufferedReader(new InputStreamReader(System.in, UTF_8))
        .lines()
        .forEach(line -> {
          play(JsonMapper.shared().readTree(line));
          System.out.println("\"done\"");
        });
  }

  private static String text(JsonNode it, String key) {
    return it.get(key).asString();
  }

  private static Duration duration(JsonNode it, String key) {
    return Duration.ofMillis(it.get(key).asLong());
  }

  private static String work(Order order) {
    return switch (order.result()) {
      case "fail" -> throw new StepException("validation", "declined").effect(StepEffect.NONE);
      case "large" -> "x".repeat(1_100_000);
      case "cut" -> "cut 😀".substring(0, 5);
      default -> "ok";
    };
  }

  private static WorkflowFuture<?> child(WorkflowContext ctx, JsonNode it) {
    ChildOptions options = new ChildOptions().workflowId(text(it, "id"));
    if (it.has("timeoutMs")) {
      options = options.timeout(duration(it, "timeoutMs"));
    }
    var definition = Definition.untyped(text(it, "function"));
    return switch (text(it, "link")) {
      case "detach" -> ctx.detach(definition, it.get("input"), options);
      case "commit" -> ctx.child(definition, it.get("input"), options.commitWorkflow());
      default -> ctx.child(definition, it.get("input"), options);
    };
  }

  private static WorkflowFuture<?> step(WorkflowContext ctx, JsonNode it) {
    Order order = new Order(text(it, "label"), text(it, "kind"), text(it, "result"), ctx.version());
    StepOptions options = new StepOptions().name(order.label());
    if (it.has("timeoutMs")) {
      options = options.timeout(duration(it, "timeoutMs"));
    }
    return ctx.start(
        WORK,
        order,
        switch (order.kind()) {
          case "book" -> options.compensate(UNDO);
          case "commit" -> options.commitWorkflow();
          case "payout" -> options.atMostOnce();
          case "render" -> options.harmless().waitForStop(Duration.ofMinutes(1));
          default -> options;
        });
  }

  private static void operate(WorkflowContext ctx, JsonNode it) {
    try {
      WorkflowFuture<?> future = it.has("link") ? child(ctx, it) : step(ctx, it);
      if (it.has("withinMs")) {
        future.withTimeout(duration(it, "withinMs"));
      }
      if (it.has("cancelMs")) {
        WorkflowFuture<?> timer = ctx.after(duration(it, "cancelMs"));
        ctx.first(future, timer);
        timer.cancel();
        future.cancel();
      }
      future.await();
    } finally {
      if (it.has("cleanUp")) {
        ctx.shield(() -> step(ctx, it.get("cleanUp")).get());
      }
    }
  }

  private static Void program(WorkflowContext ctx, JsonNode input) {
    for (JsonNode it : input.get("do")) {
      switch (text(it, "op")) {
        case "receive" -> {
          boolean isHeard = ctx.next(GO).withTimeout(duration(it, "waitMs")).await();
          step(ctx, it.get(isHeard ? "heard" : "missed")).get();
        }
        case "send" -> ctx.signal(text(it, "id"), GO, null).get();
        case "commit" -> ctx.commit();
        case "compensate" -> ctx.compensate();
        case "continue" -> ctx.continueWith(it.get("input"));
        default -> operate(ctx, it);
      }
    }
    return null;
  }

  private static WorkflowFunction<JsonNode, Void> declare(JsonNode it) {
    FunctionOptions options = new FunctionOptions();
    if (it.get("mayFail").asBoolean()) {
      options = options.mayFail();
    }
    if (it.has("key")) {
      RunLimit limit = new RunLimit().key(text(it, "key"));
      options =
          options.runLimit(
              it.has("limitFrom")
                  ? limit.eachRunningFrom(text(it, "limitFrom"))
                  : limit.eachRunning(1));
    }
    return new WorkflowFunction<>(
        text(it, "name"), text(it, "version"), Combinations::program, options) {};
  }

  private static void start(Sandbox box, JsonNode act) {
    var definition = new Definition<JsonNode, Void>(text(act, "function"), text(act, "version")) {};
    if (act.has("startAt")) {
      Instant due = box.now().minus(box.elapsed()).plus(duration(act, "startAt"));
      box.startAt(definition, act.get("input"), text(act, "id"), due);
    } else {
      box.start(definition, act.get("input"), text(act, "id"));
    }
  }

  private static void perform(Sandbox box, JsonNode act) {
    switch (text(act, "act")) {
      case "start" -> start(box, act);
      case "cancel" -> box.workflow(Definition.untyped("any"), text(act, "id")).cancel();
      case "signal" -> box.workflow(Definition.untyped("any"), text(act, "id")).signal(GO);
      default -> {}
    }
  }

  /** The books have the rejections, and the incidents that the sandbox throws. */
  private static void play(JsonNode batch) {
    try (Sandbox box = new Sandbox()) {
      box.handle(WORK, (order, _) -> work(order)).handle(UNDO, (_, _) -> null);
      batch.get("functions").forEach(it -> box.register(declare(it)));
      for (JsonNode act : batch.get("acts")) {
        while (!box.elapsed().equals(duration(act, "at"))) {
          try {
            box.skip(duration(act, "at").minus(box.elapsed()));
          } catch (WorkflowCodeException _) {
            // The next call goes on from there.
          }
        }
        try {
          perform(box, act);
        } catch (PawlException | WorkflowCodeException _) {
          // The books show what has become of the act.
        }
      }
    }
  }
}
