package example.pawl.internal.codec;

import example.pawl.internal.Failures;
import example.pawl.internal.Json;
import java.lang.System.Logger.Level;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Warns when a value loses something because a definition may read it.
 *
 * <p>It walks the JSON beside the Java value, so an annotation or a mapper that prevents a loss
 * also prevents its warning. For example, 100.00 beside a JSON number loses its scale, but not
 * beside a string. A warning names the field once, and never its value. A check never fails a
 * conversion.
 */
final class Losses {
  /** A kind of loss, with its remedy. */
  private enum Loss {
    SCALE(
        "loses the scale of its BigDecimal, as when 100.00 arrives as 100",
        "the amount is the same, so let its reader set the scale"),
    ZONE("loses its offset or time zone, which can change its date", "declare it as a String");

    private final String text;
    private final String remedy;

    Loss(String text, String remedy) {
      this.text = text;
      this.remedy = remedy;
    }
  }

  // A check costs as much as the conversion. It covers the first values of a class, then a sample.
  private static final int CHECKED_FIRST = 200;
  private static final int SAMPLE_INTERVAL = 101;

  private final MappedCodec codec;
  private final Map<Class<?>, AtomicLong> counts = new ConcurrentHashMap<>();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  Losses(MappedCodec codec) {
    this.codec = codec;
  }

  void check(@Nullable Object value, byte[] json) {
    if (isAlwaysExact(value)) {
      return;
    }
    Object sample =
        value instanceof List<?> list && !list.isEmpty() && list.get(0) != null
            ? list.get(0)
            : value;
    long count =
        counts.computeIfAbsent(sample.getClass(), key -> new AtomicLong()).incrementAndGet();
    if (count > CHECKED_FIRST && count % SAMPLE_INTERVAL != 0) {
      return;
    }

    try {
      visit("a value", Members.contentOf(value), Json.MAPPER.readTree(json));
    } catch (RuntimeException e) {
      Failures.LOG.log(Level.DEBUG, "cannot check a value for losses", e);
    }
  }

  private static boolean isAlwaysExact(@Nullable Object value) {
    return value == null
        || value instanceof String
        || value instanceof Boolean
        || value instanceof JsonNode
        || value instanceof Number && !(value instanceof BigDecimal);
  }

  private void warn(String place, Loss loss) {
    if (warned.add(place + " " + loss)) {
      Failures.LOG.log(Level.WARNING, place + " " + loss.text + "; " + loss.remedy);
    }
  }

  private void visit(String place, @Nullable Object value, JsonNode json) {
    if (isAlwaysExact(value)) {
      return;
    }

    if (value instanceof BigDecimal number) {
      boolean hasZeros = number.scale() > Math.max(0, number.stripTrailingZeros().scale());
      if (json.isNumber() && hasZeros) {
        warn(place, Loss.SCALE);
      }
    } else if (value instanceof OffsetDateTime time) {
      checkTime(place, time.toZonedDateTime(), json);
    } else if (value instanceof ZonedDateTime time) {
      checkTime(place, time, json);
    } else if (json.isArray()) {
      List<@Nullable Object> items = Members.itemsOf(value, json);
      for (int i = 0; i < items.size(); i++) {
        visit(place, items.get(i), json.get(i));
      }
    } else if (json.isObject()) {
      visitMembers(place, value, json);
    }
  }

  private void visitMembers(String place, Object value, JsonNode json) {
    Members members = new Members(codec, value, json);
    if (members.kind() == Members.Kind.GUESSED) {
      return;
    }

    boolean isBean = members.kind() == Members.Kind.DECLARED;
    for (Map.Entry<String, JsonNode> member : json.properties()) {
      String inner = isBean ? value.getClass().getName() + "." + member.getKey() : place;
      visit(inner, members.get(member.getKey()), member.getValue());
    }
  }

  private void checkTime(String place, ZonedDateTime time, JsonNode json) {
    ZonedDateTime sent;
    try {
      sent =
          json.isNumber()
              ? time.withZoneSameInstant(ZoneOffset.UTC)
              : ZonedDateTime.parse(json.asString());
    } catch (DateTimeException e) { // The application has chosen its own format.
      return;
    }

    if (sent.isEqual(time) && !sent.getZone().normalized().equals(time.getZone().normalized())) {
      warn(place, Loss.ZONE);
    }
  }
}
