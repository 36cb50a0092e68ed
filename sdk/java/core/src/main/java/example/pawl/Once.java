package example.pawl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.SerializationFeature;
import example.pawl.internal.Json;
import example.pawl.internal.RunningStep;
import example.pawl.internal.codec.MappedCodec;
import java.io.IOException;
import java.lang.reflect.Type;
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

/**
 * Commits a step's key and result together with the handler's writes, in PostgreSQL or SQLite.
 *
 * <p>An attempt first inserts the key into the table pawl_results. The database makes an
 * overlapping attempt wait for that row, so only one of them does the work. A savepoint removes the
 * key and the writes together, even if the caller catches the exception and commits.
 */
public final class Once {
  private static final String CLAIM =
      "insert into pawl_results (step_key, digest, attempt) values (?, ?, ?)"
          + " on conflict (step_key) do nothing";
  private static final String READ =
      "select digest, attempt, result from pawl_results where step_key = ?";
  private static final String STORE = "update pawl_results set result = ? where step_key = ?";

  /** Writes in the caller's transaction. Calls to other services are not covered. */
  @FunctionalInterface
  public interface Work<T extends @Nullable Object> {
    T run() throws SQLException;
  }

  private final Connection connection;
  private final String key;
  private final String digest;
  private final String attempt;
  private final JsonCodec codec = RunningStep.currentCodec();

  private Once(Connection connection, Step step) throws IOException {
    this.connection = connection;
    this.key = step.idempotencyKey();
    this.digest = digestOf(step);
    this.attempt = step.attempt() + " " + step.fence();
  }

  /**
   * Runs the work unless an attempt of this step has committed, and returns the stored result. That
   * passes through the worker's codec in every attempt. The caller commits the transaction, and
   * must not share the connection with another step.
   *
   * @throws StepException if the key was used with other arguments, or no transaction is open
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
      return (T) new Once(connection, step).inSavepoint(type, work);
    } catch (SQLException | IOException e) {
      throw new IllegalStateException(e.getMessage(), e);
    }
  }

  private @Nullable Object inSavepoint(Type type, Work<?> work) throws SQLException, IOException {
    Savepoint savepoint = connection.setSavepoint();
    try {
      byte[] json;
      if (update(CLAIM, key, digest, attempt) == 1) {
        json = codec.write(work.run());
        update(STORE, new String(json, UTF_8), key);
      } else {
        json = storedResult().getBytes(UTF_8);
      }

      Object result = Json.decode(MappedCodec.tolerant(codec), json, type);
      connection.releaseSavepoint(savepoint);
      return result;
    } catch (Throwable error) {
      try {
        connection.rollback(savepoint);
      } catch (SQLException lost) { // The whole transaction is lost.
        error.addSuppressed(lost);
      }
      throw error;
    }
  }

  private int update(String sql, String... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setString(i + 1, values[i]);
      }
      return statement.executeUpdate();
    }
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
  private static String digestOf(Step step) throws IOException {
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
