package example.pawl;

import example.pawl.function.Schedule;
import example.pawl.internal.Caller;
import example.pawl.internal.Failures;
import example.pawl.internal.Request;
import example.pawl.internal.codec.MappedCodec;
import example.pawl.internal.function.Values;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One schedule of a definition whose output is {@code O}. Only a schedule with a key can be set or
 * deleted.
 */
public final class ScheduleHandle<O extends @Nullable Object> {
  private static final List<String> MEMBERS = List.of("definition", "kind", "paused");

  private final Caller caller;
  private final Definition<?, O> definition;
  private final String name;

  ScheduleHandle(Caller caller, Definition<?, O> definition, String name) {
    this.caller = caller;
    this.definition = definition;
    this.name = name;
  }

  /**
   * Creates the schedule, or replaces its settings. It always starts the latest release. A paused
   * schedule stays paused, and unchanged timing keeps the next start.
   *
   * @throws PawlException INVALID if the input does not have the type of the definition
   */
  public Api.Schedule set(Schedule schedule) {
    byte[] settings = schedule.toJson(MappedCodec.forInputOf(definition, caller.codec()));
    try {
      Values.decode(caller.codec(), Values.parse(settings).get("input"), definition.inputType());
    } catch (IOException e) {
      throw Failures.invalid("the input of " + name + " does not match its declared type", e);
    }
    return send(request("PUT", "").body("application/json", settings));
  }

  /** Returns the settings, the next start and the counters. */
  public Api.Schedule show() {
    return send(request("GET", ""));
  }

  /** Starts nothing until {@link #resume}. */
  public Api.Schedule pause() {
    return send(request("POST", "/pause"));
  }

  /** Continues at the next scheduled time. Missed starts are not made up. */
  public Api.Schedule resume() {
    return send(request("POST", "/resume"));
  }

  public Workflow<O> trigger() {
    return trigger(new CallOptions());
  }

  /** Starts one additional workflow now. */
  public Workflow<O> trigger(CallOptions options) {
    String id = send(options.applyTo(request("POST", "/trigger"))).workflowId();
    return new Workflow<>(caller, id, null, definition.outputType(), null, false);
  }

  /** Deletes the schedule. Its open runs continue. */
  public void delete() {
    send(request("DELETE", ""));
  }

  private Request request(String method, String suffix) {
    return new Request("schedule", method, "schedules/" + Request.segment(name) + suffix, MEMBERS);
  }

  private Api.Schedule send(Request request) {
    return caller.call(request, Api.Schedule.class);
  }
}
