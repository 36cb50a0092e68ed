package example.pawl.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.URI;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiesTest {
  @ParameterizedTest
  @CsvSource({
    "a.example, other, true",
    "a.example, *, false",
    "a.example, .example, false",
    "aexample, example, true",
    "a.example:81, a.example:81, false",
    "a.example:81, a.example:82, true",
    "192.0.2.7, 192.0.2.0/24, false",
    "192.0.2.7, 192.0.2.8/30, true",
    "a.localhost, other, false",
    "[::1], other, false"
  })
  void noProxyExemptsHosts(String host, String noProxy, boolean usesProxy) {
    Map<String, String> environment =
        Map.of("HTTP_PROXY", "proxy.example:3128", "no_proxy", noProxy);
    assertEquals(
        usesProxy, Proxies.forGateway(URI.create("http://" + host), environment::get) != null);
  }
}
