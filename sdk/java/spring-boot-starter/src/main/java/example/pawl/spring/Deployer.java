package example.pawl.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.Api;
import example.pawl.Client;
import example.pawl.PawlException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.ResourcePatternResolver;

/** Deploys definitions while the application starts, or after an outage in the background. */
final class Deployer implements SmartLifecycle {
  private static final Logger LOG = LoggerFactory.getLogger(Deployer.class);
  private static final long PAUSE_MS = 1000;

  /** The text of the remaining definitions, by location. */
  private final TreeMap<String, String> pending;

  private final Client impatient;
  private final Client client;
  private volatile @Nullable String failure;
  private volatile @Nullable Thread thread;

  Deployer(TreeMap<String, String> sources, Client impatient, Client client) {
    this.pending = sources;
    this.impatient = impatient;
    this.client = client;
  }

  static TreeMap<String, String> read(
      ResourcePatternResolver resolver, List<String> patterns, UnaryOperator<String> filter)
      throws IOException {
    TreeMap<String, String> sources = new TreeMap<>();
    for (String pattern : patterns) {
      Resource[] resources = resolver.getResources(pattern);
      if (resources.length == 0) {
        throw new IOException("pawl.deploy has " + pattern + ", which matches no file");
      }
      for (Resource resource : resources) {
        sources.put(resource.getDescription(), filter.apply(resource.getContentAsString(UTF_8)));
      }
    }
    return sources;
  }

  /** Returns why a definition is not deployed, or null. */
  @Nullable String failure() {
    return failure;
  }

  /** Returns false during an outage, and throws if the cluster rejects a definition. */
  private synchronized boolean deploy(Client through) {
    while (!pending.isEmpty()) {
      Map.Entry<String, String> next = pending.firstEntry();
      try {
        Api.Deployment done = through.deploy(next.getValue());
        LOG.info("deployed {} {} from {}", done.name(), done.version(), next.getKey());
        done.warnings().forEach(warning -> LOG.warn("{}: {}", next.getKey(), warning.message()));
      } catch (PawlException e) {
        failure = "cannot deploy " + next.getKey() + ": " + e.getMessage();
        if (e.isRetryable()) {
          return false;
        }
        throw new IllegalStateException(failure, e);
      }
      pending.remove(next.getKey());
    }
    failure = null;
    return true;
  }

  private void keepDeploying() {
    try {
      while (!deploy(client)) {
        Thread.sleep(PAUSE_MS);
      }
    } catch (IllegalStateException e) {
      LOG.error("{}", e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void start() {
    Thread background = new Thread(this::keepDeploying, "pawl-deploy");
    background.setDaemon(true);
    try (impatient) {
      if (!deploy(impatient)) {
        LOG.warn("{}; retrying in the background", failure);
        background.start();
      }
    }
    thread = background;
  }

  @Override
  public void stop() {
    if (thread != null) {
      thread.interrupt();
    }
    thread = null;
  }

  @Override
  public boolean isRunning() {
    return thread != null;
  }

  @Override
  public int getPhase() {
    return WorkerLifecycle.PHASE - 1;
  }
}
