package example.pawl.internal.codec;

import java.io.Serial;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.impl.SetterlessProperty;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Lets a mapper fill a final field that has no setter, as Jackson 2 did. Jackson 3 writes such a
 * field, but silently skips it when it reads.
 */
final class FinalFields extends ValueDeserializerModifier {
  @Serial private static final long serialVersionUID = 1L;

  private FinalFields() {}

  static JsonMapper.Builder applyTo(JsonMapper.Builder builder) {
    builder.enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS);
    if (builder.isEnabled(MapperFeature.USE_GETTERS_AS_SETTERS)) {
      return builder;
    }

    // Only this feature reaches a field whose getter has another name. On its own, it would also
    // add to a collection that a getter computes.
    return builder
        .enable(MapperFeature.USE_GETTERS_AS_SETTERS)
        .addModule(new SimpleModule("pawl-final").setDeserializerModifier(new FinalFields()));
  }

  @Override
  public BeanDeserializerBuilder updateBuilder(
      DeserializationConfig config,
      BeanDescription.Supplier bean,
      BeanDeserializerBuilder builder) {
    for (BeanPropertyDefinition each : bean.get().findProperties()) {
      if (builder.findProperty(each.getFullName()) instanceof SetterlessProperty property
          && each.getMetadata().getMergeInfo() == null) {
        List<AnnotatedField> fields = candidatesFor(property, bean.get());
        if (fields.isEmpty()) {
          builder.removeProperty(each.getFullName());
        } else {
          builder.addOrReplaceProperty(new ThroughGetter(property, fields), true);
        }
      }
    }
    return builder;
  }

  /** Returns the final fields that the property's getter can return, and that have no other. */
  private static List<AnnotatedField> candidatesFor(
      SetterlessProperty property, BeanDescription bean) {
    List<AnnotatedField> fields = new ArrayList<>();
    for (AnnotatedField field : bean.getClassInfo().fields()) {
      boolean hasGetter =
          bean.findProperties().stream()
              .anyMatch(each -> each.hasGetter() && field.equals(each.getField()));
      if (!hasGetter
          && !bean.isRecordType()
          && Modifier.isFinal(field.getModifiers())
          && field.getType().isTypeOrSubTypeOf(property.getType().getRawClass())
          && field.getAnnotated().trySetAccessible()) {
        fields.add(field);
      }
    }
    return fields;
  }

  /** Fills the result of a getter only if that is one of the fields, and is still empty. */
  private static final class ThroughGetter extends SettableBeanProperty.Delegating {
    private final List<AnnotatedField> fields;

    ThroughGetter(SettableBeanProperty inner, List<AnnotatedField> fields) {
      super(inner);
      this.fields = fields;
    }

    @Override
    protected SettableBeanProperty withDelegate(SettableBeanProperty inner) {
      return new ThroughGetter(inner, fields);
    }

    @Override
    public boolean isMerging() {
      return true;
    }

    @Override
    public void deserializeAndSet(JsonParser in, DeserializationContext context, Object bean) {
      if (returnsEmptyField(bean)) {
        delegate.deserializeAndSet(in, context, bean);
      } else {
        in.skipChildren();
      }
    }

    private boolean returnsEmptyField(Object bean) {
      Object held;
      try {
        held = getMember().getValue(bean);
      } catch (IllegalArgumentException e) { // It computes from members that are not read yet.
        return false;
      }

      boolean isEmpty =
          held instanceof Collection<?> items && items.isEmpty()
              || held instanceof Map<?, ?> map && map.isEmpty();
      return isEmpty && fields.stream().anyMatch(field -> field.getValue(bean) == held);
    }
  }
}
