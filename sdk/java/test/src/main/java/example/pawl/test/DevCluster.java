package example.pawl.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.internal.Json;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** The gateway and an administrator's token of a "pawl dev" that runs until the JVM exits. */
record DevCluster(String url, String token) {
  private static final long TIMEOUT_SECONDS = 60;
  private static @Nullable DevCluster shared;

  static synchronized DevCluster shared() {
    if (shared == null) {
      shared = select(System.getenv(), System.getProperty("pawl.program", "pawl"));
    }
    return shared;
  }

  /** Returns the running cluster that the environment names, or else starts one. */
  static DevCluster select(Map<String, String> environment, String program) {
    String url = environment.getOrDefault("PAWL_TEST_URL", "");
    String token = environment.getOrDefault("PAWL_TEST_TOKEN", "");
    if (url.isEmpty()) {
      return start(program);
    }
    if (token.isEmpty()) {
      throw new IllegalStateException(
          "PAWL_TEST_URL is set; also set PAWL_TEST_TOKEN to an administrator's token");
    }
    return new DevCluster(url, token);
  }

  static DevCluster start(String program) {
    try {
      Path home = Files.createTempDirectory("pawl-");
      Path errors = home.resolve("errors");
      CompletableFuture<Process> started = new CompletableFuture<>();
      Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(started.getNow(null), home)));
      ProcessBuilder command =
          new ProcessBuilder(program, "dev", "--listen", "127.0.0.1:0", "-o", "json");
      // With its own configuration directory, it does not change the user's current context.
      command.environment().put("XDG_CONFIG_HOME", home.toString());
      Process process = command.redirectError(errors.toFile()).start();
      started.complete(process);
      CompletableFuture<Void> watchdog =
          CompletableFuture.runAsync(
              process::destroy,
              CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS));
      String line = Objects.toString(process.inputReader(UTF_8).readLine(), "");
      watchdog.cancel(false);
      JsonNode ready = Json.MAPPER.readTree(line.startsWith("{") ? line : "{}");
      if (!ready.hasNonNull("url")) {
        process.destroy();
        throw new IllegalStateException(
            "pawl dev did not start a gateway: " + line + Files.readString(errors));
      }
      return new DevCluster(ready.get("url").asString(), ready.path("token").asString());
    } catch (IOException | JacksonException e) {
      throw new IllegalStateException(
          "cannot run " + program + " dev; add pawl to PATH, or set the property pawl.program", e);
    }
  }

  private static void stop(@Nullable Process process, Path home) {
    if (process != null) {
      process.toHandle().destroy(); // Process.destroy would also close its output.
      process
          .onExit()
          .completeOnTimeout(process, TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .join()
          .destroyForcibly();
    }
    try (Stream<Path> paths = Files.walk(home)) {
      paths.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    } catch (IOException e) {
      System.err.println("cannot delete " + home + ": " + e);
    }
  }
}
