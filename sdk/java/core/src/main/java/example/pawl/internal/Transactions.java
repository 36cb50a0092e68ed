package example.pawl.internal;

import example.pawl.Once;
import example.pawl.StepEffect;
import example.pawl.StepException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs the transactions of Once in a data source. */
public interface Transactions {
  /**
   * The starter registers Spring's transaction managers here. Without them, a JdbcTemplate or an
   * entity manager would write through another connection.
   */
  Map<DataSource, Transactions> MANAGED = Collections.synchronizedMap(new IdentityHashMap<>());

  /** Commits after the work, or rolls back if that throws anything. */
  <T extends @Nullable Object> T run(Once.Work<T> work) throws SQLException;

  static Transactions of(DataSource source) {
    return MANAGED.getOrDefault(source, new Plain(source));
  }

  static StepException misuse(String message) {
    return new StepException("configuration", "Once.run " + message)
        .effect(StepEffect.UNKNOWN)
        .nonRetryable();
  }

  /** Uses only JDBC. */
  record Plain(DataSource source) implements Transactions {
    @Override
    public <T extends @Nullable Object> T run(Once.Work<T> work) throws SQLException {
      try (Connection connection = source.getConnection()) {
        boolean wasAutomatic = connection.getAutoCommit();
        connection.setAutoCommit(false);
        T result;
        try {
          result = work.run(connection);
          connection.commit();
        } catch (Throwable error) {
          try {
            connection.rollback();
            connection.setAutoCommit(wasAutomatic);
          } catch (SQLException lost) { // The transaction is lost with its connection.
            error.addSuppressed(lost);
          }
          throw error;
        }
        connection.setAutoCommit(wasAutomatic);
        return result;
      }
    }
  }
}
