package example.pawl.internal;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Applies http_proxy, https_proxy and no_proxy, which the JDK ignores. */
final class Proxies {
  private static final Pattern ADDRESS =
      Pattern.compile("((25[0-5]|2[0-4]\\d|1?\\d?\\d)(\\.(?!$)|$)){4}|[0-9a-f]*:[0-9a-f:.]+");
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d+)");

  private Proxies() {}

  /** Returns the proxy for a gateway, or null. */
  static @Nullable URI forGateway(URI gateway, UnaryOperator<String> environment) {
    String name = gateway.getScheme() + "_proxy";
    String text =
        Gateways.firstOf(environment.apply(name), environment.apply(name.toUpperCase(Locale.ROOT)));
    String exempt =
        Gateways.firstOf(environment.apply("no_proxy"), environment.apply("NO_PROXY"), "localhost");
    if (text == null || isExempt(gateway, "localhost,127.0.0.0/8,::1," + exempt)) {
      return null;
    }
    URI proxy = Gateways.parse(text.contains("://") ? text : "http://" + text);
    if (proxy == null || !"http".equals(proxy.getScheme())) {
      // The text is not repeated, because it can contain a password.
      throw Failures.invalid(name + " must look like http://HOST:PORT; correct it or set no_proxy");
    }
    return proxy;
  }

  static int portOf(URI url) {
    return url.getPort() >= 0 ? url.getPort() : "https".equals(url.getScheme()) ? 443 : 80;
  }

  private static boolean isExempt(URI gateway, String list) {
    String host = bare(gateway.getHost().toLowerCase(Locale.ROOT));
    byte[] address = addressOf(host);
    for (String item : list.toLowerCase(Locale.ROOT).split(",")) {
      String entry = item.strip();
      if ("*".equals(entry)) {
        return true;
      }
      Matcher withPort = WITH_PORT.matcher(entry);
      if (withPort.matches() && withPort.group(2).equals(String.valueOf(portOf(gateway)))) {
        entry = withPort.group(1);
      }
      entry = bare(entry);
      if (address != null
          ? contains(entry, address)
          : host.equals(entry) || host.endsWith("." + entry)) {
        return true;
      }
    }
    return false;
  }

  private static String bare(String name) {
    return name.replaceAll("^[\\[*.]+|[].]+$", "");
  }

  private static boolean contains(String range, byte[] address) {
    String[] parts = range.split("/", 2);
    byte[] base = addressOf(parts[0]);
    if (base == null
        || base.length != address.length
        || parts.length == 2 && !parts[1].matches("\\d{1,3}")) {
      return false;
    }
    int hostBits = parts.length == 2 ? base.length * 8 - Integer.parseInt(parts[1]) : 0;
    return new BigInteger(1, base)
        .shiftRight(hostBits)
        .equals(new BigInteger(1, address).shiftRight(hostBits));
  }

  /** Parses a literal address. It never looks up a name. */
  private static byte @Nullable [] addressOf(String text) {
    try {
      return ADDRESS.matcher(text).matches()
          ? InetAddress.getByName(text.contains(":") ? "[" + text + "]" : text).getAddress()
          : null;
    } catch (UnknownHostException e) {
      return null;
    }
  }
}
