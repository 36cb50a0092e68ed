package example.pawl.function;

import example.pawl.Client;
import example.pawl.Definition;
import example.pawl.JsonCodec;
import example.pawl.Worker;
import example.pawl.internal.Json;
import example.pawl.internal.function.Code;
import example.pawl.internal.function.Defects;
import java.lang.reflect.Type;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A workflow that is written as code. Create one as {@code new WorkflowFunction<Cart,
 * Receipt>("order", "1.0.0", Orders::order) {}}, pass it to {@link Worker#register}, and start it
 * like any other definition.
 */
public abstract class WorkflowFunction<I extends @Nullable Object, O extends @Nullable Object>
    extends Definition<I, O> {
  static {
    Code.provideWith(function -> function.code);
  }

  /** The code of a function. A worker replays it, so effects and clocks belong in steps. */
  @FunctionalInterface
  public interface Body<I extends @Nullable Object, O extends @Nullable Object> {
    O run(WorkflowContext ctx, I input) throws Exception;
  }

  private final Code code;

  protected WorkflowFunction(String name, String version, Body<I, O> body) {
    this(name, version, body, new FunctionOptions());
  }

  protected WorkflowFunction(
      String name, String version, Body<I, O> body, FunctionOptions options) {
    super(name, Objects.requireNonNull(version, "version"));
    Objects.requireNonNull(body, "body");
    Type inputType = Json.typeArguments(getClass(), WorkflowFunction.class)[0];

    code =
        new Code(
            name,
            options.versions(version),
            Defects.caller(),
            inputType,
            options.failures(),
            options::document,
            program ->
                body.run(new WorkflowContext(program, options), program.input(options.isJob())));
  }

  /** Returns the definition as JSON, for {@link Client#deploy} or "pawl def deploy". */
  public final String definition(String namespace) {
    return definition(namespace, Json.CODEC);
  }

  /** Returns the definition for a worker whose own codec writes the input of the schedule. */
  public final String definition(String namespace, JsonCodec codec) {
    return code.definition(namespace, code.version(), codec).toString();
  }
}
