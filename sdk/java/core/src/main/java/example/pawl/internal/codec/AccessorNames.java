package example.pawl.internal.codec;

import java.io.Serial;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;

/** Names the property of getURL "url", and that of getxAxis "xAxis". See {@link WireFormat}. */
final class AccessorNames extends AccessorNamingStrategy.Provider {
  @Serial private static final long serialVersionUID = 1L;

  private final AccessorNamingStrategy.Provider inner;

  AccessorNames(AccessorNamingStrategy.Provider inner) {
    this.inner =
        inner instanceof DefaultAccessorNamingStrategy.Provider standard
            ? standard.withFirstCharAcceptance(true, true)
            : inner;
  }

  @Override
  public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
    return new LowerCase(inner.forPOJO(config, type));
  }

  @Override
  public AccessorNamingStrategy forBuilder(
      MapperConfig<?> config, AnnotatedClass type, BeanDescription built) {
    return new LowerCase(inner.forBuilder(config, type, built));
  }

  @Override
  public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
    return new LowerCase(inner.forRecord(config, type));
  }

  /** Lowers all leading capitals. */
  static @Nullable String lowered(@Nullable String name) {
    if (name == null) {
      return null;
    }
    char[] letters = name.toCharArray();
    for (int i = 0; i < letters.length && Character.isUpperCase(letters[i]); i++) {
      letters[i] = Character.toLowerCase(letters[i]);
    }
    return new String(letters);
  }

  private static final class LowerCase extends AccessorNamingStrategy {
    private final AccessorNamingStrategy inner;

    LowerCase(AccessorNamingStrategy inner) {
      this.inner = inner;
    }

    @Override
    public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
      String found = inner.findNameForRegularGetter(method, name);
      boolean isComponent = name.equals(found);
      return isComponent ? found : lowered(found);
    }

    @Override
    public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
      return lowered(inner.findNameForIsGetter(method, name));
    }

    @Override
    public @Nullable String findNameForMutator(AnnotatedMethod method, String name) {
      return lowered(inner.findNameForMutator(method, name));
    }

    @Override
    public String modifyFieldName(AnnotatedField field, String name) {
      return inner.modifyFieldName(field, name);
    }
  }
}
