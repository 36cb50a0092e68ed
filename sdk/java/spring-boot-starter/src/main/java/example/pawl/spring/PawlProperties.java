package example.pawl.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under "pawl".
 *
 * @param enabled Whether to create the client and the worker.
 * @param url One gateway, or several separated by commas for failover.
 * @param token The credential.
 * @param tokenFile A file with the credential, which can be replaced at any time.
 * @param namespace The namespace of the client and the worker.
 * @param headers Extra request headers.
 * @param sslBundle The name of the SSL bundle for https URLs.
 * @param timeout The time for a call, including its retries.
 * @param deploy Patterns of the definitions to deploy, such as classpath:workflows/*.yaml.
 * @param worker The options of the worker.
 */
@ConfigurationProperties("pawl")
public record PawlProperties(
    @DefaultValue("true") boolean enabled,
    @Nullable String url,
    @Nullable String token,
    @Nullable String tokenFile,
    @DefaultValue("default") String namespace,
    @DefaultValue Map<String, String> headers,
    @Nullable String sslBundle,
    @DefaultValue("30s") Duration timeout,
    @DefaultValue List<String> deploy,
    @DefaultValue Worker worker) {
  /**
   * The properties under "pawl.worker".
   *
   * @param enabled Whether to serve the PawlStep methods.
   * @param disabledSteps Step types that this process does not serve.
   * @param concurrency The number of steps that run concurrently.
   * @param drainTimeout The time for handlers to finish when the application stops.
   * @param reuseThreads Whether a thread runs many steps, so that a ThreadLocal outlives its step.
   */
  public record Worker(
      @DefaultValue("true") boolean enabled,
      @DefaultValue Set<String> disabledSteps,
      @DefaultValue("16") int concurrency,
      @DefaultValue("25s") Duration drainTimeout,
      @DefaultValue("true") boolean reuseThreads) {}

  /** Omits everything that can contain a secret. */
  @Override
  public String toString() {
    return "PawlProperties[namespace=" + namespace + "]";
  }
}
