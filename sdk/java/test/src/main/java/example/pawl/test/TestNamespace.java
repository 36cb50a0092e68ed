package example.pawl.test;

import example.pawl.Api;
import example.pawl.Client;
import example.pawl.Connection;
import example.pawl.JsonCodec;
import example.pawl.internal.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * A new namespace in the cluster of this JVM's tests, which the first instance starts. The
 * variables PAWL_TEST_URL and PAWL_TEST_TOKEN select a running cluster instead.
 */
public final class TestNamespace {
  private final String name = "test-" + UUID.randomUUID().toString().substring(24);
  private final Connection connection;
  private final Client client;

  public TestNamespace() {
    this(Json.CODEC);
  }

  /** Converts values with the codec of your application. */
  public TestNamespace(JsonCodec codec) {
    DevCluster cluster = DevCluster.shared();
    connection =
        Connection.builder()
            .url(cluster.url())
            .token(cluster.token())
            .namespace(name)
            .codec(codec)
            .build();
    client = new Client(connection);
  }

  public String name() {
    return name;
  }

  /** Returns an administrator's connection to the namespace. */
  public Connection connection() {
    return connection;
  }

  public Client client() {
    return client;
  }

  /** Deploys a YAML or JSON definition, after moving it and its children into this namespace. */
  public Api.Deployment deploy(String source) {
    return client.deploy(move(source));
  }

  public Api.Deployment deploy(Path file) {
    try {
      return deploy(Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  String move(String source) {
    return Definitions.move(source, name);
  }
}
