package example.pawl.internal.codec;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.ByteArrayBuilder;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.util.NameTransformer;

/** A mapper of Jackson. Its variants leave the application's own mapper unchanged. */
public record Mapper(JsonMapper mapper) {
  /** A member of a JSON object, with the field or the getter that supplies it. */
  record Property(String name, @Nullable Member accessor, @Nullable JsonUnwrapped unwrapped) {
    /** Returns the declared class, or that within an Optional. Object stands for an unknown one. */
    Class<?> type() {
      Type type =
          switch (accessor) {
            case Field field -> field.getGenericType();
            case Method getter -> getter.getGenericReturnType();
            case null, default -> Object.class;
          };
      while (type instanceof ParameterizedType generic) {
        boolean isOptional = generic.getRawType() == Optional.class;
        type = isOptional ? generic.getActualTypeArguments()[0] : generic.getRawType();
      }
      return type instanceof Class<?> known ? known : Object.class;
    }

    /** Returns null if the value is not available. */
    @Nullable Object valueIn(Object bean) {
      try {
        if (accessor instanceof Field field && field.trySetAccessible()) {
          return field.get(bean);
        }
        return accessor instanceof Method getter && getter.trySetAccessible()
            ? getter.invoke(bean)
            : null;
      } catch (ReflectiveOperationException e) {
        return null;
      }
    }
  }

  /**
   * A class that the mapper writes property by property. Extras come from an any-getter.
   *
   * @param plainProperties Those that are not unwrapped, by name.
   */
  record Bean(
      List<Property> properties, Map<String, Property> plainProperties, boolean keepsExtras) {}

  /** The receiver of a value. An expression would compare the string of a number as text. */
  enum Reader {
    FUNCTION,
    DEFINITION
  }

  byte[] write(@Nullable Object value) throws IOException {
    ByteArrayBuilder bytes = new ByteArrayBuilder(); // It grows without copying.
    try (JsonGenerator out = new FiniteNumbers(mapper.createGenerator(bytes))) {
      mapper.writeValue(out, value);
    } catch (JacksonException | IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
    return bytes.toByteArray();
  }

  @Nullable Object read(byte[] json, Type type) throws IOException {
    try {
      return mapper
          .readerFor(mapper.constructType(type))
          .without(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .readValue(json);
    } catch (JacksonException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Returns nothing if the mapper writes the class in another way. */
  Optional<Bean> describe(Class<?> type) throws IOException {
    Inspection inspection = new Inspection(type);
    write(inspection);
    return Optional.ofNullable(inspection.result);
  }

  /**
   * Returns a variant that keeps offsets, fields, type IDs and order, and for a function also zones
   * and scales. It reads an object with an unknown member, or without a field.
   */
  Mapper exact(Reader reader) {
    SimpleModule module =
        new SimpleModule("pawl-exact")
            .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
            .setSerializerModifier(new TypeIds());
    JsonMapper.Builder builder =
        mapper
            .rebuild()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .addModule(new SimpleModule("pawl-tolerant").setDeserializerModifier(new Primitives()))
            .addModule(module)
            .changeDefaultVisibility(
                rules -> rules.withFieldVisibility(JsonAutoDetect.Visibility.ANY))
            .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
            .configure(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID, reader == Reader.FUNCTION)
            .disable(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);

    if (reader == Reader.FUNCTION) {
      builder.withConfigOverride(
          BigDecimal.class,
          decimals -> decimals.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING)));
    }
    return new Mapper(builder.build());
  }

  /** Describes a class. Jackson shows its serializers only to a value that it is writing. */
  private static final class Inspection extends JacksonSerializable.Base {
    private final Class<?> type;
    private @Nullable Bean result;

    Inspection(Class<?> type) {
      this.type = type;
    }

    @Override
    public void serialize(JsonGenerator out, SerializationContext context) {
      out.writeNull();
      ValueSerializer<?> found = context.findValueSerializer(type);
      ValueSerializer<?> serializer = found instanceof WithTypeId typed ? typed.inner : found;
      if (!(serializer instanceof BeanSerializerBase)) {
        return;
      }

      List<Property> properties = new ArrayList<>();
      serializer
          .properties()
          .forEachRemaining(each ->
              properties.add(
                  new Property(
                      each.getName(),
                      each.getMember() == null ? null : each.getMember().getMember(),
                      each.getAnnotation(JsonUnwrapped.class))));
      BeanDescription bean =
          context.lazyIntrospectBeanDescription(context.constructType(type)).get();
      Map<String, Property> plain = new HashMap<>();
      properties.stream()
          .filter(each -> each.unwrapped() == null)
          .forEach(each -> plain.put(each.name(), each));
      result = new Bean(properties, plain, bean.findAnyGetter() != null);
    }

    @Override
    public void serializeWithType(
        JsonGenerator out, SerializationContext context, TypeSerializer ids) {
      serialize(out, context);
    }
  }

  private static final class Primitives extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> deserializer) {
      return bean.getBeanClass().isPrimitive() ? new ZeroIfAbsent(deserializer) : deserializer;
    }
  }

  /** Reads an absent primitive as zero. The mapper still decides about an explicit null. */
  private static final class ZeroIfAbsent extends DelegatingDeserializer {
    ZeroIfAbsent(ValueDeserializer<?> inner) {
      super(inner);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> inner) {
      return new ZeroIfAbsent(inner);
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) {
      return getEmptyValue(context);
    }
  }

  private static final class TypeIds extends ValueSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public ValueSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
      return bean.getClassAnnotations().has(JsonTypeInfo.class)
          ? new WithTypeId(serializer)
          : serializer;
    }
  }

  /** Writes the type ID of an annotated class also where Java has erased the declared type. */
  private static final class WithTypeId extends ValueSerializer<Object> {
    private final ValueSerializer<Object> inner;
    private volatile @Nullable TypeSerializer ids;

    @SuppressWarnings("unchecked") // Jackson passes only instances of the serializer's class.
    WithTypeId(ValueSerializer<?> inner) {
      this.inner = (ValueSerializer<Object>) inner;
    }

    @Override
    public void resolve(SerializationContext context) {
      inner.resolve(context);
    }

    @Override
    public ValueSerializer<?> createContextual(
        SerializationContext context, @Nullable BeanProperty property) {
      ValueSerializer<?> adapted = context.handleSecondaryContextualization(inner, property);
      boolean isOverridden = property != null && property.getAnnotation(JsonTypeInfo.class) != null;
      return isOverridden ? adapted : new WithTypeId(adapted);
    }

    @Override
    public ValueSerializer<Object> unwrappingSerializer(NameTransformer names) {
      return inner.unwrappingSerializer(names);
    }

    @Override
    public boolean usesObjectId() {
      return inner.usesObjectId();
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializationContext context) {
      if (ids == null) {
        ids = context.findTypeSerializer(context.constructType(value.getClass()));
      }

      if (ids == null) {
        inner.serialize(value, out, context);
      } else {
        inner.serializeWithType(value, out, context, ids);
      }
    }

    @Override
    public void serializeWithType(
        Object value, JsonGenerator out, SerializationContext context, TypeSerializer declared) {
      inner.serializeWithType(value, out, context, declared);
    }
  }

  /** Jackson would write NaN and the infinities as strings. */
  private static final class FiniteNumbers extends JsonGeneratorDelegate {
    FiniteNumbers(JsonGenerator out) {
      super(out, false);
    }

    private static void check(double value) {
      if (!Double.isFinite(value)) {
        throw new IllegalArgumentException("JSON cannot hold " + value);
      }
    }

    @Override
    public JsonGenerator writeNumber(double value) {
      check(value);
      return super.writeNumber(value);
    }

    @Override
    public JsonGenerator writeNumber(float value) {
      check(value);
      return super.writeNumber(value);
    }

    @Override
    public JsonGenerator writeArray(double[] values, int offset, int length) {
      for (int i = offset; i < offset + length; i++) {
        check(values[i]);
      }
      return super.writeArray(values, offset, length);
    }
  }
}
