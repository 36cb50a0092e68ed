package example.pawl.function;

import example.pawl.internal.function.Program;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** An update that a function has received. Answer it once, or the end of the run rejects it. */
public final class Update<T extends @Nullable Object, R extends @Nullable Object> {
  private final Program program;
  private final JsonNode signal;
  private final T data;

  Update(Program program, JsonNode signal, T data) {
    this.program = program;
    this.signal = signal;
    this.data = data;
  }

  public T data() {
    return data;
  }

  public void reply(R value) {
    program.enter();
    program.mailbox().reply(signal, value);
  }

  /** Fails the sender's call with the reason "signal-rejected". It reverses nothing. */
  public void reject(String message) {
    reject(message, null);
  }

  /** Rejects the update with up to 16 KiB of data, which is "data" among the error's values. */
  public void reject(String message, @Nullable Object errorData) {
    program.enter();
    program.mailbox().reject(signal, message, errorData);
  }
}
