package example.pawl.spring;

import example.pawl.Once;
import example.pawl.internal.Transactions;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.IdentityHashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;

/**
 * Lets Once use the transaction manager of each data source. It does not depend on pawl.enabled,
 * because a test without a worker can call a handler.
 */
@AutoConfiguration
@ConditionalOnClass(DataSourceUtils.class)
class ManagedTransactions implements SmartInitializingSingleton, DisposableBean {
  private final ListableBeanFactory beans;
  private final Map<DataSource, Transactions> registered = new IdentityHashMap<>();

  ManagedTransactions(ListableBeanFactory beans) {
    this.beans = beans;
  }

  /** A manager of JPA also serves JDBC, so it is preferred. The two share no interface. */
  @Override
  public void afterSingletonsInstantiated() {
    for (var manager : beans.getBeansOfType(PlatformTransactionManager.class).values()) {
      Method getter = ReflectionUtils.findMethod(manager.getClass(), "getDataSource");
      if (getter != null
          && ReflectionUtils.invokeMethod(getter, manager) instanceof DataSource source
          && !(manager instanceof DataSourceTransactionManager && registered.containsKey(source))) {
        registered.put(source, new Managed(source, new TransactionTemplate(manager)));
      }
    }
    Transactions.MANAGED.putAll(registered);
  }

  @Override
  public void destroy() {
    registered.forEach(Transactions.MANAGED::remove);
  }

  private record Managed(DataSource source, TransactionTemplate template) implements Transactions {
    @Override
    public <T extends @Nullable Object> T run(Once.Work<T> work) {
      if (TransactionSynchronizationManager.isActualTransactionActive()) {
        throw Transactions.misuse(
            "begins and commits its own transaction; remove @Transactional from the handler");
      }

      return template.execute(_ -> {
        try {
          return work.run(DataSourceUtils.getConnection(source));
        } catch (SQLException e) {
          throw new IllegalStateException(e.getMessage(), e);
        }
      });
    }
  }
}
