package example.pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.internal.JpaWork;
import example.pawl.internal.Json;
import example.pawl.internal.RunningStep;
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
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.SerializationFeature;

/**
 * Commits a step's key and result together with the handler's writes, in PostgreSQL or SQLite.
 *
 * <p>An attempt first inserts the key into the table pawl_results. The database makes an
 * overlapping attempt wait for that row, so only one of them does the work. A savepoint removes the
 * key and the writes together, even if the caller catches the exception and commits.
 * tests/sdk/transactions/README.md explains the statements.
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
      select ?, ?, ?, ? where txid_current_if_assigned() is not null
      on conflict (step_key) do update set result = excluded.result\
      """;
  private static final String BLOCKER =
      """
      select coalesce(min(concat_ws(', ', 'the PostgreSQL session ' || pid, host(client_addr),
        nullif(application_name, ''), state)), 'another transaction') as blocker
      from pg_locks join pg_stat_activity using (pid)
      where locktype = 'advisory' and datname = current_database()
        and classid = 1885435756 and objid = hashtext(?)::oid\
      """;
  private static final String SQLSTATE_LOCK_TIMEOUT = "55P03";

  private enum Claim {
    INSERTED,
    COMMITTED,
    LOCKED
  }

  /** Writes in the caller's transaction. Calls to other services are not covered. */
  @FunctionalInterface
  public interface Work<T extends @Nullable Object> {
    T run() throws SQLException;
  }

  private final Connection connection;
  private final boolean isPostgres;
  private final Step step;
  private final String key;
  private final String digest;
  private final String attempt;
  private final JsonCodec codec = RunningStep.currentCodec();

  private Once(Connection connection, Step step) throws IOException, SQLException {
    this.connection = connection;
    this.isPostgres = "PostgreSQL".equals(connection.getMetaData().getDatabaseProductName());
    this.step = step;
    this.key = step.idempotencyKey();
    this.digest = digestOf(step);
    this.attempt = step.attempt() + " " + step.fence();
  }

  /**
   * Runs the work unless an attempt of this step has committed, and returns the stored result. That
   * passes through the worker's codec in every attempt. The caller commits the transaction, and
   * must not share the connection with another step.
   *
   * <p>Under Spring, this flushes JPA's pending changes first. If the work fails after it has
   * changed an entity, the whole transaction can only roll back.
   *
   * @throws StepException if the key was used with other arguments, another attempt holds it for
   *     too long, or no transaction is open
   * @throws IllegalStateException in place of an SQLException, after which Spring would commit
   */
  public static <T extends @Nullable Object> T run(
      Connection connection, Step step, Class<T> resultType, Work<T> work) {
    return runAs(connection, step, resultType, work);
  }

  /** Runs work whose result is the output of a step type, which can be generic. */
  public static <T extends @Nullable Object> T run(
      Connection connection, Step step, StepType<?, T> stepType, Work<T> work) {
    return runAs(connection, step, StepType.outputTypeOf(stepType), work);
  }

  @SuppressWarnings("unchecked") // The codec returns an instance of the type.
  private static <T extends @Nullable Object> T runAs(
      Connection connection, Step step, Type type, Work<T> work) {
    try {
      if (connection.getAutoCommit()) {
        String detail =
            "Once.run needs an open transaction; begin one, and commit it before the handler"
                + " returns";
        throw new StepException("configuration", detail).effect(StepEffect.UNKNOWN).nonRetryable();
      }
      return (T) new Once(connection, step).resultOf(type, work);
    } catch (SQLException | IOException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private @Nullable Object resultOf(Type type, Work<?> work) throws SQLException, IOException {
    JpaWork entities = JpaWork.begin();
    Savepoint savepoint = connection.setSavepoint();
    Claim claim;
    try {
      claim = insertKey();
      if (claim == Claim.INSERTED) {
        Object value = work.run();
        if (step instanceof RunningStep running) {
          running.checkNotStopped(); // A retry would return the partial result.
        }
        byte[] json = codec.write(value);
        injectRollback();
        store(new String(json, UTF_8));

        Object result = Json.decode(codec, json, type);
        connection.releaseSavepoint(savepoint);
        return result;
      }
    } catch (Throwable error) {
      try {
        connection.rollback(savepoint);
      } catch (SQLException lost) { // The whole transaction is lost.
        error.addSuppressed(lost);
      } finally {
        entities.fail(error);
      }
      throw error;
    }

    // This restores the connection's settings, and lets PostgreSQL continue after a lock timeout.
    connection.rollback(savepoint);
    connection.releaseSavepoint(savepoint);
    if (claim == Claim.LOCKED) {
      throw locked();
    }
    return Json.decode(codec, storedResult().getBytes(UTF_8), type);
  }

  private Claim insertKey() throws SQLException {
    if (!isPostgres) {
      return update(SQLITE_CLAIM, key, digest, attempt) == 1 ? Claim.INSERTED : Claim.COMMITTED;
    }

    long timeoutMs = step instanceof RunningStep running ? running.timeoutMs() : Long.MAX_VALUE;
    String timeout = timeoutMs > Integer.MAX_VALUE ? "" : Long.toString(Math.max(timeoutMs, 1));
    try {
      return firstValue(CLAIM, timeout, key, digest, attempt) != null
          ? Claim.INSERTED
          : Claim.COMMITTED;
    } catch (SQLException e) {
      if (SQLSTATE_LOCK_TIMEOUT.equals(e.getSQLState())) {
        return Claim.LOCKED;
      }
      throw e;
    }
  }

  private void store(String result) throws SQLException {
    if (isPostgres) {
      update(STORE, key, digest, attempt, result);
    } else {
      update(SQLITE_STORE, result, key);
    }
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

  private StepException locked() throws SQLException {
    String format =
        "the idempotency key %s is locked by %s; this call wrote nothing; if that worker is frozen,"
            + " end its session with pg_terminate_backend";
    return new StepException("runtime", format.formatted(key, firstValue(BLOCKER, key)))
        .title("Key locked")
        .status(503)
        .effect(StepEffect.UNKNOWN);
  }

  private int update(String sql, String... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      return bound(statement, values).executeUpdate();
    }
  }

  private @Nullable String firstValue(String sql, String... values) throws SQLException {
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
