package driver;

import example.pawl.Handler;
import example.pawl.Step;
import example.pawl.StepException;
import example.pawl.StepType;
import example.pawl.Worker;
import example.pawl.function.Completed;
import example.pawl.function.SignalType;
import example.pawl.function.StepFailedException;
import example.pawl.function.StepOptions;
import example.pawl.function.TimedOutException;
import example.pawl.function.UpdateType;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.function.WorkflowFuture;
import example.pawl.internal.function.Values;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import tools.jackson.databind.JsonNode;

/**
 * A worker whose function is a random concurrent program. Arguments: ledger, cache size.
 *
 * <p>The input is the program's seed. Each effect has a number, and a digest of all that the
 * function has seen before, so a replay in any other order differs from the history.
 */
public final class RandomFunction {
  record Effect(String kind, int number, int digest) {}

  record Books(List<Integer> kept, List<Integer> noted) {}

  private static final StepType<Completed<Effect, Effect>, Effect> CREDIT =
      new StepType<>("credit") {};
  private static final StepType<Effect, Effect> DEBIT =
      new StepType<>("debit", new StepOptions().compensate(CREDIT).compensateUnknown()) {};
  private static final StepType<Effect, Effect> NOTE = new StepType<>("note") {};
  private static final StepType<Effect, Effect> DECLINE = new StepType<>("decline") {};
  private static final UpdateType<Integer, Integer> POKE = new UpdateType<>("poke") {};
  private static final SignalType<Void> FINISH = new SignalType<>("finish") {};

  private final WorkflowContext ctx;
  private final Random random;
  private final Books books = new Books(new ArrayList<>(), new ArrayList<>());
  private int count;
  private int digest;

  private RandomFunction(WorkflowContext ctx, int seed) {
    this.ctx = ctx;
    this.random = new Random(seed);
  }

  private WorkflowFuture<Effect> start(StepType<Effect, Effect> step, String kind) {
    return ctx.start(step, new Effect(kind, ++count, digest));
  }

  private WorkflowFuture<?> leaf() {
    return switch (random.nextInt(5)) {
      case 0 -> start(DEBIT, "debit");
      case 1 -> start(DEBIT, "debit").withTimeout(Duration.ofMillis(random.nextInt(200)));
      case 2 -> start(NOTE, "note");
      case 3 -> start(DECLINE, "decline");
      default -> ctx.after(Duration.ofMillis(random.nextInt(50)));
    };
  }

  private void read(WorkflowFuture<?> future) {
    digest *= 31;
    try {
      if (future.get() instanceof Effect effect) {
        ("debit".equals(effect.kind()) ? books.kept() : books.noted()).add(effect.number());
        digest += effect.number();
      }
    } catch (StepFailedException | TimedOutException e) {
      digest--;
    }
  }

  /** Reads some of a few operations in the order of their completion, and cancels the others. */
  private void group() {
    List<WorkflowFuture<?>> open = new ArrayList<>(List.of(leaf(), leaf(), leaf(), leaf()));
    for (int losers = random.nextInt(3); open.size() > losers; ) {
      read(open.remove(open.indexOf(ctx.first(open))));
    }
    open.forEach(WorkflowFuture::cancel);
  }

  private Books run(boolean compensates) {
    group();
    WorkflowFuture<Effect> gate = start(NOTE, "gate");
    try {
      group();
      group();
      read(gate);
    } finally {
      ctx.shield(() -> read(start(NOTE, "note")));
    }

    for (var poke = ctx.next(POKE);
        ctx.first(poke, ctx.next(FINISH)) == poke;
        poke = ctx.next(POKE)) {
      group();
      poke.get().reply(digest);
    }
    if (compensates) {
      ctx.compensate();
      books.kept().clear();
    }
    return books;
  }

  private static Effect record(String ledger, Step step, String kind, Effect effect)
      throws IOException, InterruptedException {
    JsonNode line =
        Values.object()
            .put("key", step.idempotencyKey())
            .put("workflow", step.workflowId())
            .put("kind", kind)
            .put("number", effect.number());
    Files.writeString(
        Path.of(ledger), line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    while ("gate".equals(kind)
        && !Files.exists(Path.of(ledger + "." + step.workflowId().split("-")[0]))) {
      Thread.sleep(20);
    }
    return effect;
  }

  public static void main(String[] args) {
    Handler<Effect, Effect> recorded =
        (effect, step) -> record(args[0], step, effect.kind(), effect);
    Worker.builder()
        .concurrency(64)
        .cacheSize(Integer.parseInt(args[1]))
        .build()
        .register(
            new WorkflowFunction<Integer, Books>(
                "concurrent",
                "1.0.0",
                (ctx, seed) -> new RandomFunction(ctx, seed).run(seed % 2 == 1)) {})
        .handle(DEBIT, recorded)
        .handle(NOTE, recorded)
        .handle(CREDIT, (debit, step) -> record(args[0], step, "credit", debit.input()))
        .handle(
            DECLINE,
            (effect, step) -> {
              throw new StepException("runtime", "declined").status(402);
            })
        .run();
  }
}
