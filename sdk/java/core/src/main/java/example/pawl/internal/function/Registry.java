package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.function.WorkflowCodeException;
import example.pawl.function.WorkflowFunction;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The functions of a worker or a sandbox, by step type. */
public final class Registry {
  /** One version of a function. */
  static final class Served {
    final Code code;
    final String version;

    /** Set once the code has kept the thread of an evicted run. No further run then gets one. */
    volatile @Nullable WorkflowCodeException leak;

    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    Served(Code code, String version) {
      this.code = code;
      this.version = version;
    }

    /** Returns true only once for each kind of warning and source line. */
    boolean isNewWarning(String kind, String source) {
      return warned.add(kind + " " + source);
    }
  }

  private final Map<String, Served> byType = new LinkedHashMap<>();

  public Registry() {}

  /** Returns the step type of a version, which omits its build metadata. */
  public static String typeOf(String name, String version) {
    return name + ":" + version.split("\\+", 2)[0];
  }

  /** Adds all versions of a function, or none if one has a type that is taken. */
  public void add(WorkflowFunction<?, ?> function, Set<String> taken) {
    Code code = Code.of(function);
    Map<String, Served> added = new LinkedHashMap<>();
    for (String version : code.versions()) {
      String type = typeOf(code.name(), version);
      if (taken.contains(type)
          || byType.containsKey(type)
          || added.put(type, new Served(code, version)) != null) {
        throw new IllegalArgumentException(type + " already has a function or a handler");
      }
    }
    byType.putAll(added);
  }

  public Set<String> types() {
    return byType.keySet();
  }

  Collection<Served> versions() {
    return byType.values();
  }

  List<Code> functions() {
    return byType.values().stream().map(served -> served.code).distinct().toList();
  }

  public Execution execution(String type, JsonCodec codec, Execution.Checks checks) {
    Served served = byType.get(type);
    if (served.leak != null) {
      throw served.leak;
    }
    return new Execution(new Program(served, codec), checks);
  }
}
