package example.pawl.internal.codec;

import java.io.Serial;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;

/** Reads "xAxis" through setxAxis, which only Jackson 2 takes for a setter. */
final class LowerCaseSetters extends AccessorNamingStrategy.Provider {
  @Serial private static final long serialVersionUID = 1L;

  private final AccessorNamingStrategy.Provider inner;

  LowerCaseSetters(AccessorNamingStrategy.Provider inner) {
    this.inner = inner;
  }

  @Override
  public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
    AccessorNamingStrategy names = inner.forPOJO(config, type);
    return config instanceof DeserializationConfig ? new Pairs(names, type.getRawType()) : names;
  }

  @Override
  public AccessorNamingStrategy forBuilder(
      MapperConfig<?> config, AnnotatedClass type, BeanDescription built) {
    return inner.forBuilder(config, type, built);
  }

  @Override
  public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
    return inner.forRecord(config, type);
  }

  /** Needs both accessors, because settle is no setter, and a getter can have JsonIgnore. */
  private static final class Pairs extends AccessorNamingStrategy {
    private final AccessorNamingStrategy inner;
    private final List<String> methods;

    Pairs(AccessorNamingStrategy inner, Class<?> type) {
      this.inner = inner;
      methods = Stream.of(type.getMethods()).map(Method::getName).toList();
    }

    private @Nullable String orPaired(@Nullable String found, String prefix, String method) {
      if (found != null || !method.matches(prefix + "\\p{Ll}.*")) {
        return found;
      }
      String name = method.substring(prefix.length());
      boolean hasGetter = methods.contains("get" + name) || methods.contains("is" + name);
      return hasGetter && methods.contains("set" + name) ? name : null;
    }

    @Override
    public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
      return orPaired(inner.findNameForRegularGetter(method, name), "get", name);
    }

    @Override
    public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
      return orPaired(inner.findNameForIsGetter(method, name), "is", name);
    }

    @Override
    public @Nullable String findNameForMutator(AnnotatedMethod method, String name) {
      return orPaired(inner.findNameForMutator(method, name), "set", name);
    }

    @Override
    public String modifyFieldName(AnnotatedField field, String name) {
      return inner.modifyFieldName(field, name);
    }
  }
}
