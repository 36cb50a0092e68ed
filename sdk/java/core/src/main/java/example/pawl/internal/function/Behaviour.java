package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.internal.Defaults;
import example.pawl.internal.codec.MappedCodec;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An option that changes how a function replays. The definition of each version records its own, so
 * code that also serves an older version gives the runs of that version their original behaviour.
 */
public enum Behaviour {
  EXACT_VALUES("exactValues"),
  LASTING_CANCEL("lastingCancel"),
  /** A replay that finds a probable rename opens an incident, instead of logging a warning. */
  PAUSE_AT_RENAME(null),
  /** A loop that keeps catching a lasting cancel is soon taken for endless. */
  EARLY_LOOP_EXIT(null);

  /** What {@code defaults("safe")} means for a function. */
  public static final Set<Behaviour> SAFE =
      Set.of(EXACT_VALUES, LASTING_CANCEL, PAUSE_AT_RENAME, EARLY_LOOP_EXIT);

  private static final String SETTINGS = "/document/metadata/java";

  /** The name of its own option, if it has one. */
  private final @Nullable String key;

  Behaviour(@Nullable String key) {
    this.key = key;
  }

  void addTo(ObjectNode definition) {
    definition.withObject(SETTINGS).put(key, true);
  }

  /** Returns whether a definition, which can also be of another kind, has safe defaults. */
  static boolean isSafe(JsonNode definition) {
    JsonNode task = definition.at("/do/0/function");
    return task.path("call").asString().equals("pawl.code")
        && task.at("/with/defaults").asString().equals(Defaults.SAFE);
  }

  static Set<Behaviour> of(JsonNode definition) {
    if (isSafe(definition)) {
      return SAFE;
    }
    return Stream.of(values())
        .filter(each -> each.key != null && definition.at(SETTINGS).path(each.key).asBoolean())
        .collect(Collectors.toSet());
  }

  /** Returns the variant of a connection's codec that a version uses. */
  static JsonCodec codecOf(Set<Behaviour> behaviours, JsonCodec codec) {
    return MappedCodec.inMode(
        codec, behaviours.contains(EXACT_VALUES) ? MappedCodec.Mode.EXACT : MappedCodec.Mode.PLAIN);
  }
}
