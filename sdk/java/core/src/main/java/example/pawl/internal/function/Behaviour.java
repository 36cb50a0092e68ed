package example.pawl.internal.function;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import example.pawl.JsonCodec;
import example.pawl.internal.codec.MappedCodec;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An option that changes how a function replays. The definition of each version records its own, so
 * code that also serves an older version gives the runs of that version their original behaviour.
 */
public enum Behaviour {
  EXACT_VALUES("exactValues"),
  LASTING_CANCEL("lastingCancel");

  private static final String SETTINGS = "/document/metadata/java";

  private final String key;

  Behaviour(String key) {
    this.key = key;
  }

  void addTo(ObjectNode definition) {
    definition.withObject(SETTINGS).put(key, true);
  }

  static Set<Behaviour> of(JsonNode definition) {
    return Stream.of(values())
        .filter(each -> definition.at(SETTINGS).path(each.key).asBoolean())
        .collect(Collectors.toSet());
  }

  /** Returns the variant of a connection's codec that a version uses. */
  static JsonCodec codecOf(Set<Behaviour> behaviours, JsonCodec codec) {
    return MappedCodec.inMode(
        codec, behaviours.contains(EXACT_VALUES) ? MappedCodec.Mode.EXACT : MappedCodec.Mode.PLAIN);
  }
}
