package example.pawl.internal;

import example.pawl.StepEffect;
import example.pawl.StepException;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps Spring from committing the entities that the failed work of Once has changed.
 *
 * <p>A savepoint restores rows, but not the entities in memory. The commit would flush a pending
 * change, and any later update of an entity would write a flushed change again. Clearing the
 * persistence context would silently drop the handler's later changes instead. So the commit fails
 * if the work has changed an entity, and proceeds if it has only read some, or has used JDBC.
 *
 * <p>The SDK depends on neither Spring nor JPA, so this class calls them by reflection.
 */
public final class JpaWork {
  private static final String SPRING = "org.springframework.";
  private static final @Nullable Class<?> HOLDER = find(SPRING + "orm.jpa.EntityManagerHolder");
  private static final @Nullable Class<?> TRANSACTIONS =
      find(SPRING + "transaction.support.TransactionSynchronizationManager");
  private static final @Nullable Class<?> SYNCHRONIZATION =
      find(SPRING + "transaction.support.TransactionSynchronization");
  private static final @Nullable Class<?> MANAGER = find("jakarta.persistence.EntityManager");
  private static final @Nullable Class<?> SESSION = find("org.hibernate.Session");
  private static final @Nullable Class<?> LISTENER = find("org.hibernate.SessionEventListener");

  private final List<Object> managers = new ArrayList<>();
  private boolean isFlushing;
  private boolean hasFlushedChanges;

  private JpaWork() {}

  /** Flushes the handler's earlier changes, which must not fall within the savepoint. */
  public static JpaWork begin() {
    JpaWork work = new JpaWork();
    if (HOLDER == null || MANAGER == null) {
      return work;
    }

    for (Object holder : ((Map<?, ?>) call(TRANSACTIONS, null, "getResourceMap")).values()) {
      Object manager = HOLDER.isInstance(holder) ? call(HOLDER, holder, "getEntityManager") : null;
      if (manager != null && (boolean) call(MANAGER, manager, "isJoinedToTransaction")) {
        work.managers.add(manager);
      }
    }
    work.managers.forEach(manager -> call(MANAGER, manager, "flush"));
    work.managers.forEach(work::watch);
    return work;
  }

  /** Call this after the rollback to the savepoint. */
  public void fail(Throwable cause) {
    if (!hasFlushedChanges && managers.stream().noneMatch(JpaWork::mayBeDirty)) {
      return;
    }

    // Marking the transaction as rollback-only would fail its commit without naming the cause.
    String detail =
        "the work of Once.run changed a JPA entity and then failed, so the whole transaction was"
            + " rolled back; catch the error outside the @Transactional method";
    Consumer<String> veto =
        event -> {
          if ("beforeCommit".equals(event)) {
            throw new StepException("configuration", detail, cause)
                .effect(StepEffect.UNKNOWN)
                .nonRetryable();
          }
        };
    call(TRANSACTIONS, null, "registerSynchronization", listener(SYNCHRONIZATION, veto));
  }

  private void watch(Object manager) {
    Object session = sessionOf(manager);
    if (session != null) {
      Object listeners = Array.newInstance(LISTENER, 1);
      Array.set(listeners, 0, listener(LISTENER, this::observe));
      call(SESSION, session, "addEventListeners", listeners);
    }
  }

  /** Hibernate also flushes before a query, and then usually has nothing to write. */
  private void observe(String event) {
    switch (event) {
      case "flushStart", "partialFlushStart" -> isFlushing = true;
      case "flushEnd", "partialFlushEnd" -> isFlushing = false;
      case "jdbcPrepareStatementStart" -> hasFlushedChanges |= isFlushing;
      default -> {}
    }
  }

  private static boolean mayBeDirty(Object manager) {
    try {
      Object session = sessionOf(manager);
      return session == null || (boolean) call(SESSION, session, "isDirty");
    } catch (RuntimeException e) {
      return true;
    }
  }

  /** Returns null for another provider than Hibernate. */
  private static @Nullable Object sessionOf(Object manager) {
    Object delegate = call(MANAGER, manager, "getDelegate");
    return SESSION != null && SESSION.isInstance(delegate) ? delegate : null;
  }

  /** Implements an interface of callbacks, and passes the name of each one to the consumer. */
  private static Object listener(Class<?> type, Consumer<String> consumer) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getDeclaringClass() == Object.class) {
            return "equals".equals(method.getName())
                ? proxy == arguments[0]
                : method.invoke(consumer, arguments);
          }
          consumer.accept(method.getName());
          return method.isDefault()
              ? InvocationHandler.invokeDefault(proxy, method, arguments)
              : null;
        };
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
  }

  private static Object call(
      Class<?> type, @Nullable Object target, String name, Object... arguments) {
    try {
      for (Method method : type.getMethods()) {
        if (method.getName().equals(name) && method.getParameterCount() == arguments.length) {
          return method.invoke(target, arguments);
        }
      }
      throw new NoSuchMethodException(name);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Once.run cannot call " + type.getName() + "." + name, e);
    }
  }

  private static @Nullable Class<?> find(String name) {
    try {
      return Class.forName(name, false, JpaWork.class.getClassLoader());
    } catch (ClassNotFoundException | LinkageError e) {
      return null;
    }
  }
}
