package example.pawl;

import example.pawl.internal.Defaults;
import example.pawl.internal.Json;
import java.net.http.HttpClient;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** The gateways, the credential and the namespace. The environment supplies what is not set. */
public record Connection(
    @Nullable String url,
    @Nullable String token,
    @Nullable String tokenFile,
    @Nullable Supplier<String> tokenSource,
    @Nullable String namespace,
    @Nullable SSLContext sslContext,
    Map<String, String> headers,
    @Nullable HttpClient httpClient,
    JsonCodec codec) {
  /** Returns the connection that PAWL_URL, PAWL_TOKEN and PAWL_NAMESPACE describe. */
  public static Connection fromEnvironment() {
    return builder().build();
  }

  public static Builder builder() {
    return new Builder();
  }

  /** Omits everything that can contain a secret. */
  @Override
  public String toString() {
    return "Connection[namespace=" + namespace + "]";
  }

  /** Builds a connection. */
  public static final class Builder {
    private @Nullable String url;
    private @Nullable String token;
    private @Nullable String tokenFile;
    private @Nullable Supplier<String> tokenSource;
    private @Nullable String namespace;
    private @Nullable SSLContext sslContext;
    private final Map<String, String> headers = new HashMap<>();
    private @Nullable HttpClient httpClient;
    private JsonCodec codec = Json.CODEC;

    private Builder() {}

    /** Accepts "safe", and has no effect. */
    public Builder defaults(String value) {
      Defaults.requireSafe(value);
      return this;
    }

    /** Sets one gateway, or several separated by commas for failover. The default is PAWL_URL. */
    public Builder url(@Nullable String value) {
      url = value;
      return this;
    }

    /** Sets the credential. The default is PAWL_TOKEN, or else the file PAWL_TOKEN_FILE. */
    public Builder token(@Nullable String value) {
      token = value;
      return this;
    }

    /** Sets a file with the credential, which can be replaced at any time. */
    public Builder tokenFile(@Nullable String path) {
      tokenFile = path;
      return this;
    }

    /**
     * Sets a function that supplies the credential before each call and each poll. It takes
     * precedence.
     */
    public Builder tokenSource(Supplier<String> value) {
      tokenSource = value;
      return this;
    }

    /** Sets the namespace. The default is PAWL_NAMESPACE, or "default". */
    public Builder namespace(@Nullable String value) {
      namespace = value;
      return this;
    }

    /** Configures https URLs. The default is the context of the JVM. */
    public Builder sslContext(SSLContext value) {
      sslContext = value;
      return this;
    }

    /** Adds a header to every request. It cannot replace Authorization or the headers of a call. */
    public Builder header(String name, String value) {
      headers.put(name, value);
      return this;
    }

    /** Sets a client with its own settings for TLS and proxies. It must not follow redirects. */
    public Builder httpClient(HttpClient value) {
      httpClient = value;
      return this;
    }

    /** Sets the codec. The default supports java.time and Optional, and ignores unknown members. */
    public Builder codec(JsonCodec value) {
      codec = value;
      return this;
    }

    public Connection build() {
      return new Connection(
          url,
          token,
          tokenFile,
          tokenSource,
          namespace,
          sslContext,
          Map.copyOf(headers),
          httpClient,
          codec);
    }
  }
}
