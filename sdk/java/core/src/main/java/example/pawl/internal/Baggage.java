package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts between a map and W3C baggage, such as "tenant=acme,user=a%20b". */
public final class Baggage {
  private static final Pattern KEY = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");
  private static final Pattern LONE_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

  private Baggage() {}

  /** Returns null for an empty map. */
  public static @Nullable String format(Map<String, String> entries) {
    StringJoiner text = new StringJoiner(",");
    for (Map.Entry<String, String> entry : new TreeMap<>(entries).entrySet()) {
      if (!KEY.matcher(entry.getKey()).matches() || entry.getValue() == null) {
        throw Failures.invalid(
            "the baggage entry \""
                + entry.getKey()
                + "\" needs a value, and a key that is an HTTP token, such as tenant-id");
      }
      text.add(
          entry.getKey() + "=" + URLEncoder.encode(entry.getValue(), UTF_8).replace("+", "%20"));
    }
    return entries.isEmpty() ? null : text.toString();
  }

  /** Returns the entries in their order, without their properties. */
  public static Map<String, String> parse(String text) {
    Map<String, String> entries = new LinkedHashMap<>();
    for (String member : text.split(",")) {
      String[] pair = member.split(";", 2)[0].split("=", 2);
      if (pair.length == 2) {
        // Unlike in a form, a plus sign is no space.
        String value = LONE_PERCENT.matcher(pair[1].strip()).replaceAll("%25").replace("+", "%2B");
        entries.put(pair[0].strip(), URLDecoder.decode(value, UTF_8));
      }
    }
    return Collections.unmodifiableMap(entries);
  }
}
