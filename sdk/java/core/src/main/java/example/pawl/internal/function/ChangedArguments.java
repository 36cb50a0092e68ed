package example.pawl.internal.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.JsonCodec;
import example.pawl.function.WorkflowCodeException;
import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import example.pawl.internal.codec.Members;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Collects the operations of a replay whose arguments differ from the history.
 *
 * <p>An operator can accept the recorded arguments, for example after a corrected mail subject. The
 * cluster then stores a digest of each difference. A later replay skips exactly those differences,
 * so a digest must be the same in every JVM, and another change is another incident.
 */
final class ChangedArguments {
  // These keep the data of the error below its limit of 16 KiB.
  private static final int OPERATIONS_MAX = 64;
  private static final int FIELDS_MAX = 3;
  private static final int NAME_BYTES_MAX = 40;

  private static final int DIGEST_BYTES = 8;

  /** The cause of the defect, with the data of its incident. */
  static final class Found extends RuntimeException {
    private static final long serialVersionUID = 1L;
    final transient ObjectNode data;

    private Found(ObjectNode data) {
      super("only arguments differ", null, false, false);
      this.data = data;
    }
  }

  final Set<String> accepted = new HashSet<>();
  private final JsonCodec codec;
  private final ObjectNode data = Values.object();
  private final ArrayNode changes = data.putArray("changedArguments");
  private String first = "";

  ChangedArguments(JsonCodec codec) {
    this.codec = codec;
  }

  /** Records the differences of a command, unless they are accepted. Throws at the limit. */
  void note(JsonNode command, List<Comparison.Difference> differences, String description) {
    long id = command.path("id").asLong();
    ObjectNode entry = Values.object().put("operation", id);
    List<String> paths = differences.stream().map(Comparison.Difference::path).toList();
    add(entry, command.path("name").asString(), digestOf(id, differences), paths, description);
  }

  /** Records a probable rename, unless it is accepted. Throws at the limit. */
  void note(Renames.Found found) {
    Renames.Rename rename = found.rename();
    List<String> paths = rename.lost().stream().map(name -> rename.prefix() + name).toList();
    add(Values.object(), found.subject(), found.digest(), paths, found.description());
  }

  private void add(
      ObjectNode entry, String name, String digest, List<String> paths, String description) {
    if (accepted.contains(digest)) {
      return;
    }

    first = changes.isEmpty() ? description : first;
    changes.add(entry.put("name", Failures.cut(name, NAME_BYTES_MAX)).put("digest", digest));
    ArrayNode fields = entry.putArray("fields");
    paths.stream()
        .filter(path -> !path.isEmpty())
        .limit(FIELDS_MAX)
        .forEach(path -> fields.add(Failures.cut(path, NAME_BYTES_MAX)));
    if (changes.size() == OPERATIONS_MAX) {
      throwIfAny();
    }
  }

  void throwIfAny() {
    if (!changes.isEmpty()) {
      String count = changes.size() == 1 ? "1 operation" : changes.size() + " operations";
      throw new WorkflowCodeException(
          first
              + "; the arguments of "
              + count
              + " differ; if the change is intended, accept the recorded arguments; otherwise "
              + Execution.REMEDY,
          new Found(data));
    }
  }

  /** Adds the first changed argument to a later defect, which it often explains. */
  WorkflowCodeException before(WorkflowCodeException defect) {
    return changes.isEmpty() || defect.getCause() instanceof Found
        ? defect
        : new WorkflowCodeException(first + "; later, " + defect.getMessage(), defect.getCause());
  }

  /** Open runs depend on this formula. */
  private String digestOf(long id, List<Comparison.Difference> differences) {
    List<Object> parts = new ArrayList<>(List.of(id));
    differences.forEach(
        each -> parts.add(List.of(each.path(), canonical(each.now(), each.source()))));
    return digestOf(parts);
  }

  static String digestOf(List<Object> parts) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(Json.write(parts)), 0, DIGEST_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns a text of the value in which members and the items of sets are sorted. */
  private String canonical(JsonNode json, @Nullable Object source) {
    if (json.isObject()) {
      Members members = new Members(codec, source, json);
      return json.properties().stream()
          .map(each ->
              data.stringNode(each.getKey())
                  + ":"
                  + canonical(each.getValue(), members.get(each.getKey())))
          .sorted()
          .collect(Collectors.joining(",", "{", "}"));
    } else if (json.isArray()) {
      List<@Nullable Object> items = Members.itemsOf(source, json);
      Stream<String> texts =
          IntStream.range(0, json.size()).mapToObj(i -> canonical(json.get(i), items.get(i)));
      return (source instanceof Set ? texts.sorted() : texts)
          .collect(Collectors.joining(",", "[", "]"));
    }
    return json.isMissingNode() ? "null" : new String(Json.write(json), UTF_8);
  }
}
