package example.pawl.test;

import example.pawl.Client;
import example.pawl.Worker;
import example.pawl.internal.Defaults;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Supplies the parameters of a {@link PawlTest}, and closes them. */
final class PawlExtension
    implements ParameterResolver, BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  /** The namespaces of the test classes that have a Spring context. */
  static final Map<Class<?>, TestNamespace> OF_CLASS = new ConcurrentHashMap<>();

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    Class<?> type = parameter.getParameter().getType();
    // Spring resolves a parameter with @Autowired, and JUnit rejects two resolvers.
    return List.of(TestNamespace.class, Client.class, Worker.class, Sandbox.class).contains(type)
        && parameter.getParameter().getAnnotations().length == 0;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    ExtensionContext.Store store = storeOf(context);
    Class<?> type = parameter.getParameter().getType();
    if (type == Sandbox.class) { // It needs no cluster.
      if (store.get(Sandbox.class) == null) {
        store.put(Sandbox.class, new Sandbox());
      }
      return store.get(Sandbox.class);
    }
    if (store.get(TestNamespace.class) == null) {
      store.put(TestNamespace.class, namespaceFor(context.getRequiredTestClass()));
    }
    TestNamespace namespace = store.get(TestNamespace.class, TestNamespace.class);
    if (type != Worker.class) {
      return type == Client.class ? namespace.client() : namespace;
    }
    if (store.get(Worker.class) == null) {
      store.put(Worker.class, Worker.builder().connection(namespace.connection()).build());
    }
    return store.get(Worker.class);
  }

  private static TestNamespace namespaceFor(Class<?> testClass) {
    for (Class<?> type = testClass; type != null; type = type.getEnclosingClass()) {
      if (OF_CLASS.containsKey(type)) {
        return OF_CLASS.get(type);
      }
    }
    return new TestNamespace();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    AnnotationSupport.findAnnotation(context.getRequiredTestClass(), PawlTest.class)
        .map(PawlTest::defaults)
        .filter(defaults -> !defaults.isEmpty())
        .ifPresent(Defaults::requireSafe);
  }

  /** A test also sees what the constructor or a BeforeAll method of its class has received. */
  private static ExtensionContext.Store storeOf(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(PawlExtension.class));
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Sandbox sandbox = storeOf(context).remove(Sandbox.class, Sandbox.class);
    if (sandbox != null) {
      sandbox.close();
    }
    Worker worker = storeOf(context).remove(Worker.class, Worker.class);
    if (worker != null) {
      worker.close();
    }
    TestNamespace namespace = storeOf(context).remove(TestNamespace.class, TestNamespace.class);
    if (namespace != null) {
      namespace.client().close();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    afterEach(context);
  }
}
