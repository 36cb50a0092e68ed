package example.pawl.internal.codec;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.ResolvableSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A mapper of Jackson 2. */
public record Jackson2Mapper(ObjectMapper mapper, boolean isTolerant) implements Mapper {
  @Override
  public byte[] write(@Nullable Object value) throws IOException {
    ByteArrayBuilder bytes = new ByteArrayBuilder();
    try (JsonGenerator out = new FiniteNumbers(mapper.createGenerator(bytes))) {
      mapper.writeValue(out, value);
    }
    return bytes.toByteArray();
  }

  @Override
  public @Nullable Object read(byte[] json, Type type) throws IOException {
    ObjectReader reader =
        mapper
            .readerFor(mapper.constructType(type))
            .without(DeserializationFeature.ACCEPT_FLOAT_AS_INT);
    if (isTolerant) {
      reader = reader.without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }
    return reader.readValue(json);
  }

  @Override
  public Optional<Bean> describe(Class<?> type) throws IOException {
    JsonSerializer<?> found = mapper.getSerializerProviderInstance().findValueSerializer(type);
    JsonSerializer<?> serializer = found instanceof WithTypeId typed ? typed.inner : found;
    if (!(serializer instanceof BeanSerializerBase)) {
      return Optional.empty();
    }

    List<Property> properties = new ArrayList<>();
    serializer
        .properties()
        .forEachRemaining(
            each ->
                properties.add(
                    new Property(
                        each.getName(),
                        each.getMember() == null ? null : each.getMember().getMember(),
                        each.getAnnotation(JsonUnwrapped.class))));
    BeanDescription bean = mapper.getSerializationConfig().introspect(mapper.constructType(type));
    return Optional.of(
        new Bean(
            properties,
            bean.findAnyGetter() != null,
            bean.getClassAnnotations().has(JsonTypeInfo.class)));
  }

  @Override
  public Mapper tolerant() {
    return new Jackson2Mapper(mapper, true);
  }

  @Override
  public Mapper exact(Reader reader) {
    SimpleModule module =
        new SimpleModule("pawl-exact")
            .addAbstractTypeMapping(Set.class, LinkedHashSet.class)
            .setSerializerModifier(new TypeIds());
    ObjectMapper copy =
        mapper
            .copy()
            .registerModule(module)
            .setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
            .configure(SerializationFeature.WRITE_DATES_WITH_ZONE_ID, reader == Reader.FUNCTION)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);

    // The cluster stores a number by its value, so only a string has a scale.
    if (reader == Reader.FUNCTION) {
      copy.configOverride(BigDecimal.class)
          .setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.STRING));
    }
    return new Jackson2Mapper(copy, true);
  }

  private static final class TypeIds extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
      return bean.getClassAnnotations().has(JsonTypeInfo.class)
          ? new WithTypeId(serializer)
          : serializer;
    }
  }

  /** Writes the type ID of an annotated class also where Java has erased the declared type. */
  private static final class WithTypeId extends JsonSerializer<Object>
      implements ResolvableSerializer, ContextualSerializer {
    private final JsonSerializer<Object> inner;
    private volatile @Nullable TypeSerializer ids;

    @SuppressWarnings("unchecked") // Jackson passes only instances of the serializer's class.
    WithTypeId(JsonSerializer<?> inner) {
      this.inner = (JsonSerializer<Object>) inner;
    }

    @Override
    public void resolve(SerializerProvider context) throws JsonMappingException {
      if (inner instanceof ResolvableSerializer resolvable) {
        resolvable.resolve(context);
      }
    }

    @Override
    public JsonSerializer<?> createContextual(
        SerializerProvider context, @Nullable BeanProperty property) throws JsonMappingException {
      JsonSerializer<?> adapted = context.handleSecondaryContextualization(inner, property);
      boolean isOverridden = property != null && property.getAnnotation(JsonTypeInfo.class) != null;
      return isOverridden ? adapted : new WithTypeId(adapted);
    }

    @Override
    public JsonSerializer<Object> unwrappingSerializer(NameTransformer names) {
      return inner.unwrappingSerializer(names);
    }

    @Override
    public boolean usesObjectId() {
      return inner.usesObjectId();
    }

    @Override
    public void serialize(Object value, JsonGenerator out, SerializerProvider context)
        throws IOException {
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
        Object value, JsonGenerator out, SerializerProvider context, TypeSerializer declared)
        throws IOException {
      inner.serializeWithType(value, out, context, declared);
    }
  }

  /** Jackson would write NaN and the infinities as strings. */
  private static final class FiniteNumbers extends JsonGeneratorDelegate {
    FiniteNumbers(JsonGenerator out) {
      super(out, false);
    }

    private static void check(double value) throws IOException {
      if (!Double.isFinite(value)) {
        throw new IOException("JSON cannot hold " + value);
      }
    }

    @Override
    public void writeNumber(double value) throws IOException {
      check(value);
      super.writeNumber(value);
    }

    @Override
    public void writeNumber(float value) throws IOException {
      check(value);
      super.writeNumber(value);
    }

    @Override
    public void writeArray(double[] values, int offset, int length) throws IOException {
      for (int i = offset; i < offset + length; i++) {
        check(values[i]);
      }
      super.writeArray(values, offset, length);
    }
  }
}
