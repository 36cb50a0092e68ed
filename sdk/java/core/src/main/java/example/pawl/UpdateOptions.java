package example.pawl;

import example.pawl.internal.Baggage;
import example.pawl.internal.Request;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The options of an update. A call with the same idempotency key reads the same reply. */
public final class UpdateOptions extends Options<UpdateOptions> {
  Duration timeout = Duration.ofMillis(Request.NO_LIMIT);

  public UpdateOptions() {}

  @Override
  UpdateOptions self() {
    return this;
  }

  /** Limits the wait for the reply. The workflow keeps the update after a TIMEOUT. */
  public UpdateOptions timeout(Duration value) {
    timeout = value;
    return this;
  }

  /** For an update with start, handles a finished run: "allow", "allow-if-failed" or "reject". */
  public UpdateOptions onReuse(@Nullable String value) {
    return member("onReuse", value);
  }

  /** For an update with start, sets the {@linkplain StartOptions#baggage baggage} of a new run. */
  public UpdateOptions baggage(Map<String, String> value) {
    return member("baggage", Baggage.format(value));
  }
}
