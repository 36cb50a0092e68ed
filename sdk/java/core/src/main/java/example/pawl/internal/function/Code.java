package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.function.WorkflowFunction;
import example.pawl.internal.codec.MappedCodec;
import java.lang.reflect.Type;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The runtime's view of a {@link WorkflowFunction}. The first version is the function's own. */
public record Code(
    String name,
    List<String> versions,
    String source,
    Type inputType,
    List<Class<? extends Exception>> failures,
    Function<JsonCodec, ObjectNode> document,
    Entry entry) {
  private static Function<WorkflowFunction<?, ?>, Code> provider;

  /** Calls the application's code. */
  public interface Entry {
    @Nullable Object call(Program program) throws Exception;
  }

  /** WorkflowFunction calls this when it is loaded, which keeps the accessor out of its API. */
  public static void provideWith(Function<WorkflowFunction<?, ?>, Code> value) {
    provider = value;
  }

  public static Code of(WorkflowFunction<?, ?> function) {
    return provider.apply(function);
  }

  public String version() {
    return versions.get(0);
  }

  public JsonNode definition(String namespace, String version, JsonCodec codec) {
    ObjectNode root = document.apply(MappedCodec.forFunction(codec));
    root.withObject("/document")
        .put("namespace", namespace)
        .put("name", name)
        .put("version", version);
    return root;
  }
}
