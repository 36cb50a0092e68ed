package example.pawl.test;

import example.pawl.Connection;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;

/** Connects the application context of a {@link PawlTest} to the namespace of its class. */
final class SpringSupport implements ContextCustomizerFactory, TestExecutionListener {
  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
    var annotated = TestContextAnnotationUtils.findAnnotationDescriptor(testClass, PawlTest.class);
    if (annotated == null) {
      return null;
    }
    // A nested class shares the context of the class that encloses it.
    Class<?> owner = testClass;
    while (!annotated.getRootDeclaringClass().isAssignableFrom(owner)
        && owner.getEnclosingClass() != null) {
      owner = owner.getEnclosingClass();
    }
    return new Customizer(
        PawlExtension.OF_CLASS.computeIfAbsent(owner, key -> new TestNamespace()));
  }

  /** No other class can use the context, so its worker must not stay in Spring's cache. */
  @Override
  public void afterTestClass(TestContext context) {
    if (PawlExtension.OF_CLASS.remove(context.getTestClass()) != null) {
      context.markApplicationContextDirty(null);
    }
  }

  private record Customizer(TestNamespace namespace) implements ContextCustomizer {
    @Override
    public void customizeContext(
        ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      Connection connection = namespace.connection();
      Map<String, Object> properties =
          Map.of(
              "pawl.url",
              connection.url(),
              "pawl.token",
              connection.token(),
              "pawl.namespace",
              namespace.name());
      context
          .getEnvironment()
          .getPropertySources()
          .addFirst(new MapPropertySource("pawlTest", properties));
      UnaryOperator<String> move = namespace::move;
      context.getBeanFactory().registerSingleton("pawlDefinitionFilter", move);
    }
  }
}
