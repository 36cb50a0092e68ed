package example.pawl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import example.pawl.test.PawlTest;
import example.pawl.test.TestNamespace;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Work in {@link Once} that returns after its cancellation. tests/sdk covers other handlers. */
@PawlTest
@Timeout(120)
class StoppedHandlerTest {
  private final List<String> endings = new CopyOnWriteArrayList<>();

  /** Returns a part of a database in which every statement succeeds. */
  private <T> T obliging(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              if (List.of("rollback", "releaseSavepoint").contains(method.getName())) {
                endings.add(method.getName());
              }
              return switch (method.getName()) {
                case "getAutoCommit" -> false;
                case "executeUpdate" -> 1;
                default ->
                    method.getReturnType().isInterface() ? obliging(method.getReturnType()) : null;
              };
            }));
  }

  @Test
  void onceRollsItBack(TestNamespace namespace, Client client) throws InterruptedException {
    namespace.deploy(
        "document: {dsl: '1.0.3', namespace: a, name: only, version: '1.0.0', "
            + "metadata: {pawl: {defaults: standard}}}\n"
            + "do: [a: {call: copy}]");
    CountDownLatch begun = new CountDownLatch(1);
    try (Worker worker = Worker.builder().connection(namespace.connection()).build()) {
      worker.handle(
          "copy",
          step ->
              Once.run(
                  obliging(javax.sql.DataSource.class),
                  step,
                  Integer.class,
                  _ -> {
                    begun.countDown();
                    while (!step.isCancelled()) {
                      LockSupport.park();
                    }
                    return 20;
                  }));
      worker.start();
      var workflow = client.start(Definition.untyped("only"), Map.of());
      begun.await();
      workflow.terminate();
    }
    assertEquals(List.of("rollback"), endings);
  }
}
