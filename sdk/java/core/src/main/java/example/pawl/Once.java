package example.pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.internal.Json;
import example.pawl.internal.RunningStep;
import example.pawl.internal.Transactions;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.Arrays;
import java.util.HexFormat;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.SerializationFeature;

/**
 * Commits a step's key and result together with the handler's writes, in PostgreSQL or SQLite.
 *
 * <p>An attempt first inserts the key into the table pawl_results. The database makes an
 * overlapping attempt wait for that row, so only one of them does the work. The helper owns the
 * transaction, because PostgreSQL answers the commit of a failed one with a rollback, for which the
 * driver throws nothing. tests/sdk/transactions/README.md explains the statements.
 */
public final class Once {
  private static final String READ =
      "select digest, attempt, result from pawl_results where step_key = ?";
  private static final String SQLITE_CLAIM =
      "insert into pawl_results (step_key, digest, attempt) values (?, ?, ?)"
          + " on conflict (step_key) do nothing";
  private static final String SQLITE_STORE =
      "update pawl_results set result = ? where step_key = ?";
  private static final String CLAIM =
      """
      with previous as (
        select current_setting('lock_timeout') as wait,
          current_setting('idle_in_transaction_session_timeout') as idle,
          nullif(?, '')::int * interval '1 ms' as timeout
      ), bounded as (
        select set_config('lock_timeout', ceil(1000 * extract(epoch from
            least(coalesce(nullif(wait::interval, '0'), '5 s'), timeout * 0.75)))::text, true),
          set_config('idle_in_transaction_session_timeout', ceil(1000 * extract(epoch from
            coalesce(least(nullif(idle::interval, '0'), timeout), '0')))::text, true)
        from previous
      )
      insert into pawl_results (step_key, digest, attempt)
      select ?, ?, ? from bounded
      on conflict (step_key) do nothing
      returning set_config('lock_timeout', (select wait from previous), true),
        pg_try_advisory_xact_lock_shared(1885435756, hashtext(step_key))\
      """;
  private static final String STORE =
      """
      insert into pawl_results (step_key, digest, attempt, result)
      values (?, ?, ?, ?)
      on conflict (step_key) do update set result = excluded.result
      returning txid_current()::text\
      """;
  private static final String STATUS = "select txid_status(?::bigint)";
  private static final String BLOCKER =
      """
      select coalesce(min(concat_ws(', ', 'the PostgreSQL session ' || pid, host(client_addr),
        nullif(application_name, ''), state)), 'another transaction') as blocker
      from pg_locks join pg_stat_activity using (pid)
      where locktype = 'advisory' and datname = current_database()
        and classid = 1885435756 and objid = hashtext(?)::oid\
      """;
  private static final String SQLSTATE_LOCK_TIMEOUT = "55P03";

  /** Writes through the connection. Calls to other services are not covered. */
  @FunctionalInterface
  public interface Work<T extends @Nullable Object> {
    T run(Connection connection) throws SQLException;
  }

  /** Leaves the transaction, because PostgreSQL answers no query until it is rolled back. */
  private static final class KeyLocked extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** The ID is that of a transaction of PostgreSQL that has done the work. */
  private record Committed(@Nullable Object result, @Nullable String transactionId) {}

  private final Connection connection;
  private final boolean isPostgres;
  private final Step step;
  private final String key;
  private final String digest;
  private final String attempt;
  private final JsonCodec codec = RunningStep.currentCodec();

  private Once(Connection connection, Step step) throws SQLException {
    this.connection = connection;
    this.isPostgres = "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName());
    this.step = step;
    this.key = step.idempotencyKey();
    this.digest = digestOf(step);
    this.attempt = step.attempt() + " " + step.fence();
  }

  /**
   * Commits the work unless an attempt of this step has done so, and returns the stored result.
   * That passes through the worker's codec in every attempt.
   *
   * <p>The helper begins the transaction. With the starter, it uses Spring's transaction manager of
   * the data source, so that a JdbcTemplate, JPA and transactional methods take part in it.
   *
   * @throws StepException if the key was used with other arguments, another attempt holds it for
   *     too long, or Spring already has a transaction
   * @throws IllegalStateException in place of an SQLException
   */
  public static <T extends @Nullable Object> T run(
      DataSource source, Step step, Class<T> resultType, Work<T> work) {
    return runAs(source, step, resultType, work);
  }

  /** Runs work whose result is the output of a step type, which can be generic. */
  public static <T extends @Nullable Object> T run(
      DataSource source, Step step, StepType<?, T> stepType, Work<T> work) {
    return runAs(source, step, StepType.outputTypeOf(stepType), work);
  }

  @SuppressWarnings("unchecked") // The codec returns an instance of the type.
  private static <T extends @Nullable Object> T runAs(
      DataSource source, Step step, Type type, Work<T> work) {
    try {
      return (T) commit(Transactions.of(source), step, type, work);
    } catch (SQLException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private static @Nullable Object commit(
      Transactions transactions, Step step, Type type, Work<?> work) throws SQLException {
    Committed committed;
    try {
      committed = transactions.run(connection -> new Once(connection, step).resultOf(type, work));
    } catch (KeyLocked _) {
      String key = step.idempotencyKey();
      throw locked(key, transactions.run(connection -> firstValue(connection, BLOCKER, key)));
    }

    // A listener of Spring can still run a statement before the commit, and ignore its error.
    String id = committed.transactionId();
    if (id != null
        && "aborted".equals(transactions.run(connection -> firstValue(connection, STATUS, id)))) {
      String detail =
          "the database has rolled back the work of Once.run, because a statement failed and its"
              + " error was ignored";
      throw new StepException("runtime", detail).title("Rolled back").effect(StepEffect.UNKNOWN);
    }
    return committed.result();
  }

  private Committed resultOf(Type type, Work<?> work) throws SQLException {
    Savepoint savepoint = connection.setSavepoint();
    try {
      if (!insertKey()) {
        return new Committed(Json.decode(codec, storedResult().getBytes(UTF_8), type), null);
      }

      Object value = work.run(connection);
      if (step instanceof RunningStep running) {
        running.checkNotStopped(); // A retry would return the partial result.
      }
      byte[] json = codec.write(value);
      Object result = Json.decode(codec, json, type);
      injectRollback();

      connection.releaseSavepoint(savepoint); // fails if the work has ended the transaction
      return new Committed(result, store(new String(json, UTF_8)));
    } catch (IOException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  /** Returns false if an attempt has committed the key. */
  private boolean insertKey() throws SQLException {
    if (!isPostgres) {
      return update(SQLITE_CLAIM, key, digest, attempt) == 1;
    }

    long timeoutMs = step instanceof RunningStep running ? running.timeoutMs() : Long.MAX_VALUE;
    String timeout = timeoutMs > Integer.MAX_VALUE ? "" : Long.toString(Math.max(timeoutMs, 1));
    try {
      return firstValue(connection, CLAIM, timeout, key, digest, attempt) != null;
    } catch (SQLException e) {
      if (SQLSTATE_LOCK_TIMEOUT.equals(e.getSQLState())) {
        throw new KeyLocked();
      }
      throw e;
    }
  }

  /** Returns the ID of a transaction of PostgreSQL. */
  private @Nullable String store(String result) throws SQLException {
    if (isPostgres) {
      return firstValue(connection, STORE, key, digest, attempt, result);
    }
    update(SQLITE_STORE, result, key);
    return null;
  }

  /** The fault rollback of pawl dev --chaos; see programs/cli/chaos/rollbacks.h. */
  private void injectRollback() {
    String directory = System.getenv("PAWL_CHAOS_ROLLBACKS");
    if (directory == null || !(step instanceof RunningStep running) || running.isAtMostOnce()) {
      return;
    }

    Path marker = Path.of(directory, step.run(), Long.toString(running.number()));
    try {
      Files.writeString(marker, step.fence(), StandardOpenOption.CREATE_NEW);
    } catch (IOException e) {
      return;
    }
    throw new StepException("runtime", "a chaos test has rolled back the work on purpose")
        .status(503)
        .effect(StepEffect.UNKNOWN);
  }

  private static StepException locked(String key, @Nullable String blocker) {
    String format =
        "the idempotency key %s is locked by %s; this call wrote nothing; if that worker is frozen,"
            + " end its session with pg_terminate_backend";
    return new StepException("runtime", format.formatted(key, blocker))
        .title("Key locked")
        .status(503)
        .effect(StepEffect.UNKNOWN);
  }

  private int update(String sql, String... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      return bound(statement, values).executeUpdate();
    }
  }

  private static @Nullable String firstValue(Connection connection, String sql, String... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      ResultSet row = bound(statement, values).executeQuery();
      return row.next() ? row.getString(1) : null;
    }
  }

  private static PreparedStatement bound(PreparedStatement statement, String... values)
      throws SQLException {
    for (int i = 0; i < values.length; i++) {
      statement.setString(i + 1, values[i]);
    }
    return statement;
  }

  private String storedResult() throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(READ)) {
      statement.setString(1, key);
      ResultSet row = statement.executeQuery();
      if (!row.next()) {
        throw new SQLException("the step's row in pawl_results was deleted");
      }

      if (!digest.equals(row.getString("digest"))) {
        throw reused("an earlier attempt committed with other values");
      } else if (attempt.equals(row.getString("attempt"))) {
        throw reused("this attempt has already done other work");
      } else if (row.getString("result") == null) {
        throw reused("an earlier attempt committed in the middle of its work");
      }
      return row.getString("result");
    }
  }

  private StepException reused(String problem) {
    String format =
        "%s under the idempotency key %s; this call wrote nothing; check the database, and skip the"
            + " task if its work is done";
    return new StepException("runtime", format.formatted(problem, key))
        .title("Key already used")
        .effect(StepEffect.UNKNOWN)
        .nonRetryable();
  }

  /** Stored rows depend on this formula. */
  private static String digestOf(Step step) {
    byte[] json =
        Json.MAPPER
            .writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .writeValueAsBytes(Arrays.asList(step.type(), step.input(Object.class)));
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(json));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }
}
