package example.pawl.internal.codec;

import java.io.Serial;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Rejects a class that still depends on Jackson 2. Jackson 3 would ignore its annotations, and
 * write a tree of that release as a list or a bean, so its JSON would change without an error.
 */
public final class Leftovers {
  private static final String OLD = "com.fasterxml.jackson.databind.";
  private static final String NEW = "tools.jackson.databind.";

  private Leftovers() {}

  public static JacksonModule module() {
    return new SimpleModule("pawl-leftovers")
        .setSerializerModifier(new Writers())
        .setDeserializerModifier(new Readers());
  }

  private static final class Writers extends ValueSerializerModifier {
    @Serial private static final long serialVersionUID = 1L;

    @Override
    public ValueSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> found) {
      reject(bean.getBeanClass());
      return found;
    }
  }

  private static final class Readers extends ValueDeserializerModifier {
    @Serial private static final long serialVersionUID = 1L;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> found) {
      reject(bean.getBeanClass());
      return found;
    }

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
        DeserializationConfig config,
        JavaType type,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> found) {
      reject(type.getRawClass());
      return found;
    }
  }

  private static void reject(Class<?> type) {
    if (type.getName().startsWith(OLD)) {
      throw new IllegalArgumentException(
          type.getName() + " belongs to Jackson 2; import it from tools.jackson");
    }
    elementsOf(type).forEach(element -> check(type, element));
  }

  private static Stream<AnnotatedElement> elementsOf(Class<?> type) {
    if (type.getClassLoader() == null) { // of the JDK
      return Stream.empty();
    }
    Stream<AnnotatedElement> own =
        Stream.<AnnotatedElement[]>of(
                new AnnotatedElement[] {type}, type.getDeclaredFields(), type.getDeclaredMethods())
            .flatMap(Stream::of);
    Stream<AnnotatedElement> parameters =
        Stream.of(type.getDeclaredConstructors()).flatMap(each -> Stream.of(each.getParameters()));
    Stream<AnnotatedElement> inherited =
        Stream.<Class<?>>concat(
                Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
            .flatMap(Leftovers::elementsOf);
    return Stream.concat(own, Stream.concat(parameters, inherited));
  }

  /** A class that serves both releases has both annotations. */
  private static void check(Class<?> type, AnnotatedElement element) {
    List<String> names =
        Stream.of(element.getDeclaredAnnotations())
            .map(Annotation::annotationType)
            .map(Class::getName)
            .toList();
    for (String name : names) {
      if (name.startsWith(OLD) && !names.contains(name.replace(OLD, NEW))) {
        throw new IllegalArgumentException(
            "%s has the annotation %s, which Jackson 3 ignores; import it from tools.jackson"
                .formatted(type.getName(), name));
      }
    }
  }
}
