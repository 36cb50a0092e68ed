package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.Connection;
import example.pawl.Outcome;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** One URL, and the HTTP client that reaches it. */
final class Gateway {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** Gateways with equal routes can send each other's calls. */
  record Route(String url, @Nullable URI proxy, @Nullable SSLContext sslContext) {}

  final String url;
  final Route route;
  private final Connection connection;
  private final @Nullable URI proxy;

  /** Null before the first request, after a drop, and with the caller's own HTTP client. */
  private @Nullable Connections pool;

  Gateway(URI address, Connection connection) {
    this.url = address.toString();
    this.connection = connection;
    this.proxy =
        connection.httpClient() == null ? Proxies.forGateway(address, System::getenv) : null;
    this.route = new Route(url, proxy, connection.sslContext());
  }

  /** Returns null with the caller's own HTTP client, which the SDK never closes. */
  private synchronized @Nullable Connections current() {
    if (pool == null && connection.httpClient() == null) {
      pool = new Connections(newClient());
    }
    return pool;
  }

  private synchronized @Nullable Connections hold() {
    return current() == null ? null : pool.hold();
  }

  private synchronized void drop(@Nullable Connections dropped) {
    if (dropped != null && dropped == pool) {
      pool = null;
      dropped.release();
    }
  }

  private HttpClient newClient() {
    // Nothing that the client runs blocks, so it needs no threads in addition to its selector.
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT)
            .executor(Runnable::run);
    if (connection.sslContext() != null) {
      builder.sslContext(connection.sslContext());
    }
    if (proxy != null) {
      builder.proxy(
          ProxySelector.of(
              InetSocketAddress.createUnresolved(proxy.getHost(), Proxies.portOf(proxy))));
    }
    return builder.build();
  }

  /** Closes the connections once their requests have ended. A later request opens new ones. */
  synchronized void dropConnections() {
    drop(pool);
  }

  /** Returns an action that drops the current connections, but not those that replace them. */
  Runnable connectionDropper() {
    Connections current = current();
    return () -> drop(current);
  }

  <T> T exchange(String path, Gateways.Attempt attempt, Responses.Reader<T> reader)
      throws AttemptException {
    return exchange(path, attempt, reader, response -> null);
  }

  /** If the function returns a receiver, the reader gets only what follows the last line. */
  <T> T exchange(
      String path,
      Gateways.Attempt attempt,
      Responses.Reader<T> reader,
      Function<HttpResponse.ResponseInfo, TimedBody.@Nullable Lines> lines)
      throws AttemptException {
    if (Thread.currentThread().isInterrupted()) {
      throw failure("CANCELLED", "interrupted", Outcome.NONE, null);
    }
    Silence silence = new Silence(attempt);
    HttpRequest request = request(path, attempt, silence);
    Connections held = hold();
    HttpClient client = held == null ? connection.httpClient() : held.client;
    try {
      HttpResponse<byte[]> response =
          silence.send(
              client,
              request,
              info ->
                  reader instanceof Follower follower
                          && EventBody.isIn(info.statusCode(), info.headers())
                      ? follower.newBody()
                      : new TimedBody(silence, lines.apply(info)));
      return Responses.decode(
          url, response.headers(), response.statusCode(), response.body(), reader);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure("CANCELLED", "interrupted", Outcome.UNKNOWN, e);
    } catch (IOException | IllegalArgumentException e) {
      if (e instanceof ConnectException
          || e instanceof HttpConnectTimeoutException
          || e instanceof SSLHandshakeException) {
        throw failure("NETWORK", "cannot connect: " + Failures.messageOf(e), Outcome.NONE, e);
      }
      // The idle connections probably lead to the same failed process or firewall.
      drop(held);
      if (e instanceof HttpTimeoutException || e.getCause() instanceof TimeoutException) {
        throw failure(
            "TIMEOUT", "no response within " + silence.limitMs + " ms", Outcome.UNKNOWN, e);
      }
      throw failure("NETWORK", Failures.messageOf(e), Outcome.UNKNOWN, e);
    } finally {
      if (held != null) {
        held.release();
      }
    }
  }

  private HttpRequest request(String path, Gateways.Attempt attempt, Silence silence)
      throws AttemptException {
    try {
      byte[] body = attempt.body();
      HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path));
      if (!silence.watchesUpload) {
        request.timeout(Duration.ofMillis(Math.max(silence.limitMs, 1)));
      }
      if (body != null || !"GET".equals(attempt.method())) {
        request.method(
            attempt.method(),
            body == null ? HttpRequest.BodyPublishers.noBody() : silence.publisherOf(body));
      }
      attempt.headers().forEach(request::header);
      if (proxy != null && proxy.getUserInfo() != null) {
        request.setHeader(
            "Proxy-Authorization",
            "Basic " + Base64.getEncoder().encodeToString(proxy.getUserInfo().getBytes(UTF_8)));
      }
      return request.build();
    } catch (IllegalArgumentException e) {
      throw new AttemptException(
          "INVALID", "the request is malformed: " + e.getMessage(), Outcome.NONE, false, e);
    }
  }

  AttemptException failure(
      String code, String message, Outcome outcome, @Nullable Throwable cause) {
    return new AttemptException(code, url + ": " + message, outcome, true, cause);
  }
}
