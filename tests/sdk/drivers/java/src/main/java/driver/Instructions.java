package driver;

import example.pawl.StepEffect;
import example.pawl.StepException;
import example.pawl.StepType;
import example.pawl.function.CancelledException;
import example.pawl.function.ChildOptions;
import example.pawl.function.EventType;
import example.pawl.function.FunctionOptions;
import example.pawl.function.Retry;
import example.pawl.function.SignalType;
import example.pawl.function.StepFailedException;
import example.pawl.function.StepOptions;
import example.pawl.function.TimedOutException;
import example.pawl.function.Update;
import example.pawl.function.UpdateType;
import example.pawl.function.WorkflowContext;
import example.pawl.function.WorkflowFunction;
import example.pawl.function.WorkflowFuture;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/** The function of the conformance suite. tests/sdk/functions/README.md describes its programs. */
record Instructions(WorkflowContext ctx, List<Object> notes, Map<String, Branch> named, int index) {
  static final WorkflowFunction<JsonNode, List<Object>> PROGRAM =
      new WorkflowFunction<>(
          "program",
          "1.0.0",
          Instructions::program,
          "1".equals(System.getenv("INTERPRETER_JOB"))
              ? new FunctionOptions().mayFail()
              : new FunctionOptions()) {};
  private static final StepType<Object, Object> UNDO = new StepType<>("undo") {};
  private static final StepType<String, Object> WORK =
      new StepType<>(
          "work", new StepOptions().retry(new Retry().retries(2).delay(Duration.ofSeconds(1)))) {};
  private static final EventType<Object> HAPPENED = new EventType<>("happened") {};

  record Branch(WorkflowFuture<?> future, boolean isNoted) {}

  private static final class Rejection extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static List<Object> program(WorkflowContext ctx, JsonNode block) {
    List<Object> notes = new ArrayList<>();
    new Instructions(ctx, notes, new HashMap<>(), 0).run(block);
    return notes;
  }

  private Instructions at(int other) {
    return new Instructions(ctx, notes, named, other);
  }

  private String text(JsonNode it, String key) {
    return it.get(key).asString().replace("#", String.valueOf(index));
  }

  private static Duration duration(JsonNode it, String key) {
    return Duration.ofMillis(it.get(key).asLong());
  }

  private void run(JsonNode block) {
    block.forEach(this::execute);
  }

  private void execute(JsonNode it) {
    JsonNode block = it.path("do");
    switch (it.get("op").asString()) {
      case "compensate" -> ctx.compensate();
      case "commit" -> ctx.commit();
      case "attributes" ->
          ctx.setAttributes(
              it.get("values").properties().stream()
                  .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
      case "note" -> notes.add(text(it, "label"));
      case "spoil" ->
          notes.add(
              it.has("bytes") ? "x".repeat(it.get("bytes").asInt()) : "cut 🎉".substring(0, 5));
      case "log" -> ctx.logger().log(Level.INFO, text(it, "label"));
      case "expose" -> ctx.expose(it.has("bytes") ? "x".repeat(it.get("bytes").asInt()) : notes);
      case "fail" -> throw new StepException("runtime", "failed");
      case "crash" -> throw new IllegalStateException("crashed");
      case "reject" -> throw new Rejection();
      case "continue" -> ctx.continueWith(block);
      case "inflate" -> {
        String large =
            it.has("bytes") ? "x".repeat(it.get("bytes").asInt()) : "cut 🎉".substring(0, 5);
        if (text(it, "name").equals("continue")) {
          ctx.continueWith(List.of(Map.of("op", "note", "label", large)));
        }
        ctx.start(WORK, large, options(it)).get();
      }
      case "repeat" -> IntStream.range(0, it.get("count").asInt()).forEach(i -> at(i).run(block));
      case "try" -> attempt(it);
      case "shield" -> ctx.shield(() -> run(block));
      case "take" -> take(it);
      case "start" -> named.put(text(it, "name"), branch(block));
      case "await" -> read(named.get(text(it, "name")));
      case "cancel" -> named.get(text(it, "name")).future().cancel();
      case "all", "pool" -> all(it);
      case "race" -> race(it);
      case "timeout" -> {
        Branch branch = branch(block);
        branch.future().withTimeout(duration(it, "ms"));
        read(branch);
      }
      default -> read(start(it));
    }
  }

  private void read(Branch branch) {
    try {
      Object value = branch.future().get();
      if (branch.isNoted()) {
        notes.add(value);
      }
    } catch (TimedOutException e) {
      notes.add("timeout");
    }
  }

  private Branch branch(JsonNode block) {
    if (block.size() != 1) {
      throw new IllegalArgumentException("a branch must be one operation: " + block);
    }
    return start(block.get(0));
  }

  private Branch start(JsonNode it) {
    String kind = it.get("op").asString();
    WorkflowFuture<?> future =
        switch (kind) {
          case "step" -> ctx.start(WORK, text(it, "label"), options(it));
          case "sleep" -> ctx.after(duration(it, "ms"));
          case "receive" -> ctx.next(new SignalType<Object>(text(it, "type")) {});
          case "listen" -> ctx.next(HAPPENED, Map.of("subject", text(it, "key")));
          case "send" ->
              ctx.signal(
                  text(it, "id"), new SignalType<Object>(text(it, "type")) {}, it.get("data"));
          case "child" -> child(it);
          default -> throw new IllegalArgumentException("unknown instruction " + it);
        };

    if (it.has("timeoutMs")) {
      future.withTimeout(duration(it, "timeoutMs"));
    }
    return new Branch(future, List.of("receive", "listen").contains(kind));
  }

  private static StepOptions options(JsonNode it) {
    StepOptions options = new StepOptions();
    options = it.path("compensate").asBoolean() ? options.compensate(UNDO) : options;
    options = it.path("harmless").asBoolean() ? options.harmless() : options;
    options = it.path("commit").asBoolean() ? options.commitWorkflow() : options;
    options =
        it.path("waitForStop").asBoolean() ? options.waitForStop(Duration.ofMinutes(1)) : options;
    return it.path("pauseOnError").asBoolean() ? options.pauseOnError() : options;
  }

  private WorkflowFuture<?> child(JsonNode it) {
    ChildOptions options =
        it.has("id") ? new ChildOptions().workflowId(text(it, "id")) : new ChildOptions();
    options = it.path("commit").asBoolean() ? options.commitWorkflow() : options;
    return it.path("detach").asBoolean()
        ? ctx.detach(PROGRAM, it.get("do"), options)
        : ctx.child(PROGRAM, it.get("do"), options);
  }

  private void attempt(JsonNode it) {
    try {
      run(it.get("do"));
    } catch (StepFailedException e) {
      if (!it.has("failed")) {
        throw e;
      }
      if (it.has("settle")) {
        ctx.settle(e, StepEffect.valueOf(text(it, "settle").toUpperCase(Locale.ROOT)));
      }
      run(it.get("failed"));
    } catch (CancelledException e) {
      cleanUp(it.path("cancelled"));
      throw e;
    } finally {
      cleanUp(it.path("finally"));
    }
  }

  /** After a cancel, operations start only in a shield. */
  private void cleanUp(JsonNode block) {
    if (ctx.isCancelled()) {
      ctx.shield(() -> run(block));
    } else {
      run(block);
    }
  }

  private void take(JsonNode it) {
    Update<Object, Object> update =
        ctx.next(new UpdateType<Object, Object>(text(it, "type")) {}).get();
    try {
      run(it.get("do"));
      update.reply(update.data());
    } catch (Rejection e) {
      update.reject("no");
    }
  }

  private void all(JsonNode it) {
    int count = it.path("count").asInt(it.path("branches").size());
    Map<WorkflowFuture<?>, Branch> open = new LinkedHashMap<>();
    int started = 0;
    while (started < count || !open.isEmpty()) {
      if (started < count && open.size() < it.path("size").asInt(count)) {
        Branch branch =
            it.has("branches")
                ? branch(it.get("branches").get(started))
                : at(started).branch(it.get("do"));
        open.put(branch.future(), branch);
        started++;
      } else {
        read(open.remove(ctx.first(open.keySet())));
      }
    }
  }

  private void race(JsonNode it) {
    List<Branch> branches = new ArrayList<>();
    it.get("branches").forEach(block -> branches.add(branch(block)));
    List<WorkflowFuture<?>> futures =
        branches.stream().<WorkflowFuture<?>>map(Branch::future).toList();

    int winner = futures.indexOf(ctx.first(futures));
    futures.forEach(WorkflowFuture::cancel);
    read(branches.get(winner));
    notes.add(winner);
  }
}
