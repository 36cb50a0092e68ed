package example.pawl.internal.codec;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.io.Serial;
import java.sql.Date;
import java.text.DateFormat;
import java.time.Month;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ext.javatime.ser.YearSerializer;
import tools.jackson.databind.ext.sql.JavaSqlDateSerializer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.EnumSerializer;
import tools.jackson.databind.ser.std.ToStringSerializer;

/**
 * Jackson 2's JSON for the values that Jackson 3 writes differently.
 *
 * <p>The default codec has always written these values so, and expressions and other workers expect
 * that. Jackson's own settings for that release cover only some. An annotation, or a serializer of
 * the application, still takes precedence.
 */
public final class WireFormat {
  private WireFormat() {}

  public static JsonMapper.Builder applyTo(JsonMapper.Builder builder) {
    return builder
        .disable(EnumFeature.READ_ENUMS_USING_TO_STRING, EnumFeature.WRITE_ENUMS_USING_TO_STRING)
        .disable(DateTimeFeature.ONE_BASED_MONTHS)
        .enable(DateTimeFeature.WRITE_UTC_AS_OFFSET)
        .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        // Without these, a property that has no setter would silently lose its stored value.
        .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS, MapperFeature.USE_GETTERS_AS_SETTERS)
        .disable(
            MapperFeature.FIX_FIELD_NAME_UPPER_CASE_PREFIX,
            MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
        .accessorNaming(new AccessorNames(builder.baseSettings().getAccessorNaming()))
        .addModule(
            new SimpleModule("pawl-format")
                .setSerializerModifier(new Writers())
                .setDeserializerModifier(new Readers()));
  }

  static boolean isJacksons(Object converter) {
    return converter.getClass().getName().startsWith("tools.jackson.");
  }

  private static final class Writers extends ValueSerializerModifier {
    @Serial private static final long serialVersionUID = 1L;

    @Override
    public ValueSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> found) {
      Class<?> type = bean.getBeanClass();
      if (!isJacksons(found)) {
        return found;
      } else if (type == Month.class) {
        return EnumSerializer.construct(type, config, bean.get(), null);
      } else if (type == Locale.class) {
        return new ToStringSerializer(type);
      } else if (found instanceof YearSerializer standard) {
        return new YearWriter(standard, null, null);
      }
      return found instanceof JavaSqlDateSerializer ? new DayWriter(null, null) : found;
    }

    @Override
    public ValueSerializer<?> modifyKeySerializer(
        SerializationConfig config,
        JavaType type,
        BeanDescription.Supplier bean,
        ValueSerializer<?> found) {
      return type.hasRawClass(Locale.class) && isJacksons(found) ? new Locales.KeyWriter() : found;
    }
  }

  private static final class Readers extends ValueDeserializerModifier {
    @Serial private static final long serialVersionUID = 1L;

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
        DeserializationConfig config,
        JavaType type,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> found) {
      return type.hasRawClass(Month.class) && isJacksons(found) ? new MonthReader(found) : found;
    }
  }

  /** Writes a Year as a string, unless dates are timestamps. */
  private static final class YearWriter extends YearSerializer {
    YearWriter(
        YearSerializer base, @Nullable DateTimeFormatter format, @Nullable Boolean isTimestamp) {
      super(base, format, isTimestamp);
    }

    @Override
    protected YearWriter withFormat(
        @Nullable DateTimeFormatter format, @Nullable Boolean isTimestamp, JsonFormat.Shape shape) {
      return new YearWriter(this, format, isTimestamp);
    }

    @Override
    protected boolean useTimestampFromGlobalDefaults(SerializationContext context) {
      return context.isEnabled(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS);
    }
  }

  /** Writes a java.sql.Date without a time. */
  private static final class DayWriter extends JavaSqlDateSerializer {
    DayWriter(@Nullable Boolean isTimestamp, @Nullable DateFormat format) {
      super(isTimestamp, format);
    }

    @Override
    public DayWriter withFormat(@Nullable Boolean isTimestamp, @Nullable DateFormat format) {
      return new DayWriter(isTimestamp, format);
    }

    @Override
    public void serialize(Date value, JsonGenerator out, SerializationContext context) {
      if (_customFormat == null && !_asTimestamp(context)) {
        out.writeString(value.toString());
      } else {
        super.serialize(value, out, context);
      }
    }
  }

  /** Rejects a number where a name is written, because 3 is April to Jackson 2 and March to 3. */
  private static final class MonthReader extends DelegatingDeserializer {
    MonthReader(ValueDeserializer<?> inner) {
      super(inner);
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> inner) {
      return new MonthReader(inner);
    }

    @Override
    public ValueDeserializer<?> createContextual(
        DeserializationContext context, @Nullable BeanProperty property) {
      return findFormatOverrides(context, property, Month.class).getShape().isNumeric()
          ? context.handleSecondaryContextualization(_delegatee, property, getValueType(context))
          : super.createContextual(context, property);
    }

    @Override
    public Object deserialize(JsonParser in, DeserializationContext context) {
      if (in.currentToken().isNumeric()) {
        return context.reportInputMismatch(
            this, "the month %s is ambiguous; send a name such as MARCH", in.getString());
      }
      return super.deserialize(in, context);
    }
  }
}
