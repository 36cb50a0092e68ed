package example.pawl.spring;

import example.pawl.Client;
import example.pawl.ClientMiddleware;
import example.pawl.Connection;
import example.pawl.JacksonCodec;
import example.pawl.Middleware;
import example.pawl.Worker;
import example.pawl.function.WorkflowFunction;
import example.pawl.internal.Json;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnNotWebApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import tools.jackson.databind.json.JsonMapper;

/** Creates the client and the worker, and deploys the definitions. */
@AutoConfiguration
@ConditionalOnProperty(name = "pawl.enabled", matchIfMissing = true)
@EnableConfigurationProperties({
  PawlProperties.class,
  FunctionProperties.class,
  ValueProperties.class
})
@Import(PawlHealth.Indicator.class)
public class PawlAutoConfiguration {
  /** An outage delays the start of the application, or a health check, by this much. */
  private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

  /** Spring Boot's use-jackson2-defaults would still change months, years, locales and names. */
  private static final String KEEP_JSON =
      "to keep the JSON of Jackson 2 for open runs and expressions, declare `@Bean @Order(-1)"
          + " JsonMapperBuilderCustomizer jackson2() { return JacksonCodec::useJackson2Formats; }`";

  private final PawlProperties properties;
  private final ApplicationContext context;

  PawlAutoConfiguration(PawlProperties properties, ApplicationContext context) {
    // It would start, but without the health indicator and the application's mapper.
    if (SpringBootVersion.getVersion().startsWith("3.")) {
      throw new IllegalStateException(
          "pawl needs Spring Boot 4, but the application has %s; upgrade it, and %s"
              .formatted(SpringBootVersion.getVersion(), KEEP_JSON));
    }
    if (Binder.get(context.getEnvironment()).bind("pawl.exact-values", String.class).isBound()) {
      throw new IllegalStateException(
          "pawl.exact-values was removed; delete it, because values are always exact, except that"
              + " YAML receives a BigDecimal as a number, and a time without the name of its zone");
    }
    this.properties = properties;
    this.context = context;
  }

  @Bean
  @ConditionalOnMissingBean
  Connection pawlConnection() {
    Connection.Builder builder =
        Connection.builder()
            .url(properties.url())
            .token(properties.token())
            .tokenFile(properties.tokenFile())
            .namespace(properties.namespace());
    properties.headers().forEach(builder::header);
    if (StringUtils.hasText(properties.sslBundle())) {
      builder.sslContext(
          context.getBean(SslBundles.class).getBundle(properties.sslBundle()).createSslContext());
    }
    context
        .getBeanProvider(JsonMapper.class)
        .ifUnique(mapper -> builder.codec(new JacksonCodec(mapper)));
    context
        .getBeanProvider(ConnectionCustomizer.class)
        .orderedStream()
        .forEach(customizer -> customizer.customize(builder));
    if (builder.build().codec() == Json.CODEC && hasJackson2Mapper()) {
      throw new IllegalStateException(
          "pawl cannot use the application's ObjectMapper of Jackson 2; declare a JsonMapper of"
              + " Jackson 3 with the same settings, after JacksonCodec.useJackson2Formats");
    }
    return builder.build();
  }

  /** The default codec would silently ignore the settings of such a mapper. */
  private boolean hasJackson2Mapper() {
    String name = "com.fasterxml.jackson.databind.ObjectMapper";
    ClassLoader loader = context.getClassLoader();
    return ClassUtils.isPresent(name, loader)
        && context.getBeanNamesForType(ClassUtils.resolveClassName(name, loader)).length > 0;
  }

  @Bean
  @ConditionalOnMissingBean
  Client pawlClient(Connection connection) {
    return withMiddleware(
        new Client(connection, properties.timeout()).use(Instrumentation.calls(observations())));
  }

  private Client withMiddleware(Client client) {
    context.getBeanProvider(ClientMiddleware.class).orderedStream().forEach(client::use);
    return client;
  }

  private ObservationRegistry observations() {
    return context
        .getBeanProvider(ObservationRegistry.class)
        .getIfUnique(() -> ObservationRegistry.NOOP);
  }

  @Bean
  @ConditionalOnMissingBean
  Worker pawlWorker(Connection connection) {
    PawlProperties.Worker options = properties.worker();
    Worker.Builder builder = Worker.builder();
    FunctionProperties functions = context.getBean(FunctionProperties.class);
    if (functions.cacheSize() != null) {
      builder.cacheSize(functions.cacheSize());
    }
    return builder
        .stallTimeout(functions.stallTimeout())
        .connection(connection)
        .concurrency(options.concurrency())
        .drainTimeout(options.drainTimeout())
        .reuseThreads(options.reuseThreads())
        .name(context.getEnvironment().getProperty("spring.application.name", "java"))
        .version(context.getEnvironment().getProperty("spring.application.version", ""))
        .build();
  }

  @Bean
  WorkerLifecycle pawlWorkerLifecycle(Worker worker, ConfigurableListableBeanFactory beans) {
    return new WorkerLifecycle(
        worker,
        () -> {
          worker
              .use(Instrumentation.logFields(context.getBean(ValueProperties.class).mdcBaggage()))
              .use(Instrumentation.steps(observations()));
          beans.getBeanProvider(Middleware.class).orderedStream().forEach(worker::use);
          beans.getBeanProvider(WorkflowFunction.class).orderedStream().forEach(worker::register);
          return properties.worker().enabled()
              && StepMethods.register(beans, properties.worker().disabledSteps(), worker);
        });
  }

  @Bean
  @ConditionalOnNotWebApplication
  FailureExit pawlFailureExit(Worker worker) {
    return new FailureExit(worker);
  }

  /** The filter is from PawlTest, and moves the definitions into the namespace of the test. */
  @Bean
  Deployer pawlDeployer(
      Connection connection,
      Client client,
      @Qualifier("pawlDefinitionFilter") ObjectProvider<UnaryOperator<String>> filter)
      throws IOException {
    return new Deployer(
        Deployer.read(context, properties.deploy(), filter.getIfAvailable(UnaryOperator::identity)),
        withMiddleware(new Client(connection, SHORT_TIMEOUT)),
        client);
  }

  @Bean
  PawlHealth pawlHealth(Connection connection, WorkerLifecycle lifecycle, Deployer deployer) {
    return new PawlHealth(
        lifecycle, deployer, withMiddleware(new Client(connection, SHORT_TIMEOUT)));
  }
}
