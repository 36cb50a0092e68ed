package example.pawl.function;

import example.pawl.JsonCodec;
import example.pawl.internal.Json;
import example.pawl.internal.function.Values;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The times at which the cluster starts a function. Each method returns a changed copy. */
public final class Schedule {
  private final ObjectNode timing;
  private final ObjectNode settings;
  private final @Nullable Object input;

  private Schedule(ObjectNode timing, ObjectNode settings, @Nullable Object input) {
    this.timing = timing;
    this.settings = settings;
    this.input = input;
  }

  public static Schedule cron(String expression) {
    return new Schedule(Values.object().put("cron", expression), Values.object(), null);
  }

  public static Schedule every(Duration interval) {
    return new Schedule(
        Values.object().set("every", duration("every", interval)), Values.object(), null);
  }

  /** Sets the zone of the cron expression. The default is UTC. */
  public Schedule timeZone(ZoneId value) {
    String name = "Z".equals(value.getId()) ? "UTC" : value.getId();
    return new Schedule(timing, settings.deepCopy().put("timeZone", name), input);
  }

  /** Handles a start while the previous run is open: "allow" or "skip". */
  public Schedule overlap(String value) {
    return new Schedule(timing, settings.deepCopy().put("overlap", value), input);
  }

  /** Omits a start that is later than this. By default, the newest missed time starts. */
  public Schedule catchUp(Duration value) {
    return new Schedule(
        timing, settings.deepCopy().set("catchUp", duration("catchUp", value)), input);
  }

  /** Sets the input of each run. In a function's options, it must be a record or a map. */
  public Schedule input(Object value) {
    return new Schedule(timing, settings, value);
  }

  /** Returns the settings as the HTTP API takes them. */
  public byte[] toJson(JsonCodec codec) {
    ObjectNode members = settings.deepCopy().setAll(timing);
    for (String name : List.of("every", "catchUp")) {
      if (members.has(name)) {
        members.set(name + "Ms", members.remove(name).get("milliseconds"));
      }
    }
    return Json.write(members.set("input", Values.encode(codec, input)));
  }

  private static JsonNode duration(String name, Duration value) {
    return Values.object().put("milliseconds", Values.positiveMs(name, value));
  }

  JsonNode timing() {
    return timing;
  }

  JsonNode settings(JsonCodec codec) {
    return input == null ? settings : settings.deepCopy().set("input", Values.encode(codec, input));
  }
}
