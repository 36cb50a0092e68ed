package driver;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.PawlException;
import example.pawl.Step;
import example.pawl.StepEffect;
import example.pawl.StepException;
import example.pawl.StepType;
import example.pawl.Worker;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The handlers of the driver. */
final class Steps {
  private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();
  private static final long LOOK_MS = 10;

  record Arguments(
      long sleepMs,
      int bytes,
      int status,
      String type,
      String title,
      String detail,
      String message,
      String until,
      String cause,
      String kind,
      byte[] data,
      boolean retryable,
      boolean temporary,
      boolean late,
      String effect,
      String url,
      String text,
      String tenant,
      Object value) {}

  private final Path ledger;
  private Worker.State lastState;

  Steps(Path ledger) {
    this.ledger = ledger;
  }

  private static StepException failure(Arguments in) {
    StepException error =
        new StepException(in.type(), in.detail(), null, in.data())
            .status(in.status())
            .title(in.title());
    if (in.effect() != null) {
      error.effect(StepEffect.valueOf(in.effect().toUpperCase(Locale.ROOT)));
    }
    if (in.temporary()) {
      error.temporary();
    }
    return in.retryable() ? error : error.nonRetryable();
  }

  void serve(Worker worker) {
    for (String name : List.of("outer", "inner")) {
      worker.use((step, next) ->
          "wrapped".equals(step.type()) ? Map.of(name, next.call(step)) : next.call(step));
    }
    for (String name : List.of("ledger.post", "copy.polling", "copy.waiting", "copy.saving")) {
      worker.handle(new StepType<Arguments, Object>(name) {}, this::handle);
    }
    for (String name :
        "record fail throw hold busy unserialisable large bytes context wrapped detach resume stream"
            .split(" ")) {
      worker.handle(new StepType<Arguments, Object>(name) {}, this::handle);
    }
    worker.handle(
        "echo",
        step -> {
          begin(step);
          return step.input(Object.class);
        });
    Executors.newSingleThreadScheduledExecutor()
        .scheduleAtFixedRate(() -> recordState(worker), LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
    // After SIGTERM, the JVM would exit with 143.
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              worker.close();
              recordState(worker);
              Runtime.getRuntime().halt(worker.state() == Worker.State.FAILED ? 1 : 0);
            }));
    try {
      worker.run();
    } catch (PawlException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }

  private synchronized void recordState(Worker worker) {
    Worker.State state = worker.state();
    if (state != lastState && System.getenv("DRIVER_STATES") != null) {
      append(Path.of(System.getenv("DRIVER_STATES")), state.name().toLowerCase(Locale.ROOT));
    }
    lastState = state;
  }

  private static void append(Path path, String line) {
    try (var file = new FileOutputStream(path.toFile(), true)) {
      file.write((line + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void write(Object... pairs) {
    append(ledger, Driver.JSON.valueToTree(Driver.object(pairs)).toString());
  }

  void begin(Step step) {
    write(
        "event",
        "begin",
        "type",
        step.type(),
        "workflowId",
        step.workflowId(),
        "run",
        step.run(),
        "attempt",
        step.attempt(),
        "fence",
        step.fence(),
        "idempotencyKey",
        step.idempotencyKey(),
        "deadlineMs",
        step.deadline().map(Instant::toEpochMilli).orElse(null),
        "traceparent",
        step.traceparent());
  }

  private Object handle(Arguments in, Step step) throws IOException, InterruptedException {
    begin(step);
    switch (step.type()) {
      case "record" -> {
        long end = System.nanoTime() + in.sleepMs() * 1_000_000;
        ignoreCancellationUntil(() -> System.nanoTime() >= end);
      }
      case "fail" -> {
        if (in.late()) {
          ignoreCancellationUntil(step::isCancelled);
          write("event", "cancelled", "fence", step.fence());
        }
        throw failure(in);
      }
      case "ledger.post" -> {
        return Post.send(in.url(), step.idempotencyKey());
      }
      case "throw" -> explode(in);
      case "hold" -> hold(in, step);
      case "busy" -> {
        while (!Files.exists(Path.of(in.until()))) {
          LockSupport.parkNanos(LOOK_MS * 1_000_000); // This leaves an interrupt unseen.
        }
      }
      case "copy.polling", "copy.waiting", "copy.saving" -> copy(in, step);
      case "unserialisable" -> {
        return unserialisable(Objects.toString(in.kind(), "nan"));
      }
      case "bytes" -> {
        byte[] reversed = new byte[in.data().length];
        for (int i = 0; i < reversed.length; i++) {
          reversed[i] = in.data()[reversed.length - 1 - i];
        }
        return Map.of("data", reversed);
      }
      case "context" -> {
        String before = TENANT.get();
        TENANT.set(in.tenant());
        return Driver.object("before", before);
      }
      case "wrapped" -> {
        return Step.current().orElseThrow().logFields();
      }
      case "detach" -> step.detach();
      case "resume" -> resume(in, step);
      case "stream" -> stream(in, step);
      case "large" -> {
        return "x".repeat(in.bytes());
      }
      default -> throw new IllegalArgumentException(step.type());
    }
    return Map.of("fence", step.fence());
  }

  /** Stops without an exception when it sees its cancellation. */
  private void copy(Arguments in, Step step) {
    boolean usesStatus = "status".equals(in.kind());
    try {
      while (!Files.exists(Path.of(in.until()))) {
        if ("copy.waiting".equals(step.type())) {
          Thread.sleep(LOOK_MS);
        } else if ("copy.saving".equals(step.type())) {
          step.save(1);
          LockSupport.parkNanos(200_000_000);
        } else if (usesStatus ? Thread.currentThread().isInterrupted() : step.isCancelled()) {
          return;
        } else {
          LockSupport.parkNanos(LOOK_MS * 1_000_000);
        }
      }
      write("event", "copied", "workflowId", step.workflowId());
    } catch (InterruptedException | PawlException e) {
      if (usesStatus) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static void explode(Arguments in) {
    throw new IllegalStateException(
        in.message(), in.cause() == null ? null : new IOException(in.cause()));
  }

  private static Object unserialisable(String kind) {
    Map<String, Object> cycle = new HashMap<>();
    cycle.put("self", cycle);
    return switch (kind) {
      case "nan" -> Map.of("value", Double.NaN);
      case "cycle" -> cycle;
      case "set" -> new Object();
      default -> new double[] {Double.POSITIVE_INFINITY};
    };
  }

  private void stream(Arguments in, Step step) throws InterruptedException {
    Iterable<?> chunks = (Iterable<?>) in.value();
    chunks.forEach(step::stream);
    String start = "🎉!".substring(0, 1);
    step.stream("é".repeat(35_000));
    step.stream(new String[] {"x".repeat(70_000)});
    step.stream(start);
    step.stream("🎉!".substring(1));
    step.stream(Map.of("cut", start));

    hold(in, step);
    chunks.forEach(step::stream);
    write("event", "streamed");
    if (in.message() != null) {
      throw new IllegalStateException(in.message());
    }
  }

  private void hold(Arguments in, Step step) throws InterruptedException {
    try {
      while (!Files.exists(Path.of(in.until()))) {
        Thread.sleep(LOOK_MS);
      }
    } catch (InterruptedException e) {
      write("event", "cancelled", "fence", step.fence());
      throw e;
    }
  }

  private static void ignoreCancellationUntil(BooleanSupplier isDone) {
    while (!isDone.getAsBoolean()) {
      Thread.interrupted();
      LockSupport.parkNanos(LOOK_MS * 1_000_000);
    }
  }

  private static Optional<PawlException> failureOf(Runnable action) {
    try {
      action.run();
      return Optional.empty();
    } catch (PawlException e) {
      return Optional.of(e);
    }
  }

  private void resume(Arguments in, Step step) {
    if (step.attempt() == 1) {
      step.save(in.value());
      throw new IllegalStateException("again");
    }
    String large = "x".repeat(20_000);
    step.log(in.text());
    step.log(failureOf(() -> step.progress(large)).orElseThrow().getMessage());
    step.log(failureOf(() -> step.save(large)).orElseThrow().getMessage());
    step.progress(step.checkpoint(Object.class).orElseThrow());
    ignoreCancellationUntil(() -> Files.exists(Path.of(in.until())));
    write(
        "event",
        "saved",
        "code",
        failureOf(() -> step.save(2)).map(PawlException::code).orElse("OK"));
  }
}
