package example.pawl.internal.codec;

import java.io.Serial;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

/**
 * Lets a mapper read the spellings of both Jackson 2 and 3, and changes nothing that it writes.
 *
 * <p>A history or another Java program can have either. The mapper's own spelling takes precedence,
 * and a spelling that fits two constants or properties is not added. Jackson itself reads both
 * forms of a Year and of a date, and the name of a Month.
 */
public final class Spellings {
  private Spellings() {}

  public static JsonMapper.Builder applyTo(JsonMapper.Builder builder) {
    SimpleModule module =
        new SimpleModule("pawl-spellings") {
          @Serial private static final long serialVersionUID = 1L;

          @Override
          public void setupModule(SetupContext context) {
            context.addDeserializerModifier(new Readers());
            context.insertAnnotationIntrospector(new Enums());
          }
        };
    return FinalFields.applyTo(builder)
        .accessorNaming(new LowerCaseSetters(builder.baseSettings().getAccessorNaming()))
        .addModule(module);
  }

  /** Makes the name and the toString of a constant its aliases, unless an annotation names it. */
  private static final class Enums extends NopAnnotationIntrospector {
    @Serial private static final long serialVersionUID = 1L;

    @Override
    public void findEnumAliases(
        MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[][] aliases) {
      if (hasJsonValue(config, type.fields()) || hasJsonValue(config, type.memberMethods())) {
        return;
      }

      String[] named = new String[constants.length];
      named = config.getAnnotationIntrospector().findEnumValues(config, type, constants, named);
      List<String> taken = new ArrayList<>();
      for (int i = 0; i < constants.length; i++) {
        taken.addAll(spellingsOf(constants[i]));
        Collections.addAll(taken, aliases[i] == null ? new String[0] : aliases[i]);
      }

      for (int i = 0; i < constants.length; i++) {
        List<String> spellings = spellingsOf(constants[i]);
        if (named[i] == null && spellings.size() > 1) {
          Stream<String> added = spellings.stream().filter(each -> isUnambiguous(each, taken));
          aliases[i] =
              Stream.concat(Stream.ofNullable(aliases[i]).flatMap(Stream::of), added)
                  .toArray(String[]::new);
        }
      }
    }

    private static boolean hasJsonValue(
        MapperConfig<?> config, Iterable<? extends Annotated> members) {
      for (Annotated member : members) {
        if (Boolean.TRUE.equals(config.getAnnotationIntrospector().hasAsValue(config, member))) {
          return true;
        }
      }
      return false;
    }

    private static List<String> spellingsOf(Enum<?> constant) {
      return Stream.of(constant.name(), String.valueOf(constant.toString())).distinct().toList();
    }

    /** Jackson reads digits as the index of a constant, and an empty string as no value. */
    private static boolean isUnambiguous(String text, List<String> taken) {
      return Collections.frequency(taken, text) == 1 && !text.strip().matches("[0-9]*");
    }
  }

  private static final class Readers extends ValueDeserializerModifier {
    @Serial private static final long serialVersionUID = 1L;

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> found) {
      return bean.getBeanClass() == Locale.class && WireFormat.isJacksons(found)
          ? new Locales.Reader(found)
          : found;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(
        DeserializationConfig config, JavaType type, KeyDeserializer found) {
      return type.hasRawClass(Locale.class) && WireFormat.isJacksons(found)
          ? new Locales.KeyReader(found)
          : found;
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        BeanDeserializerBuilder builder) {
      List<BeanPropertyDefinition> all = bean.get().findProperties();
      List<String> taken = all.stream().flatMap(each -> namesOf(each, builder).stream()).toList();

      for (BeanPropertyDefinition each : all) {
        List<PropertyName> aliases =
            namesOf(each, builder).stream()
                .filter(name -> !name.equals(each.getName()) && !builder.hasIgnorable(name))
                .filter(name -> Collections.frequency(taken, name) == 1)
                .map(PropertyName::construct)
                .toList();
        if (!aliases.isEmpty()) {
          SettableBeanProperty property = builder.findProperty(each.getFullName());
          builder.addOrReplaceProperty(new Aliased(property, aliases), true);
        }
      }
      return builder;
    }

    /** The property of setEMail is "email", "EMail", or "eMail" after a field of that name. */
    private static List<String> namesOf(
        BeanPropertyDefinition property, BeanDeserializerBuilder builder) {
      SettableBeanProperty settable = builder.findProperty(property.getFullName());
      if (settable != null
          && settable.getMember() instanceof AnnotatedMethod setter
          && !property.isExplicitlyNamed()
          && setter.getName().matches("set\\p{Lu}{2}.*")) {
        String stem = setter.getName().substring("set".length());
        String field = Character.toLowerCase(stem.charAt(0)) + stem.substring(1);
        List<String> names = List.of(stem, field, AccessorNames.lowered(stem));
        if (names.contains(property.getName())) { // Otherwise a naming strategy has decided.
          return names;
        }
      }
      return List.of(property.getName());
    }
  }

  private static final class Aliased extends SettableBeanProperty.Delegating {
    private final List<PropertyName> aliases;

    Aliased(SettableBeanProperty inner, List<PropertyName> aliases) {
      super(inner);
      this.aliases = aliases;
    }

    @Override
    protected SettableBeanProperty withDelegate(SettableBeanProperty inner) {
      return new Aliased(inner, aliases);
    }

    @Override
    public List<PropertyName> findAliases(MapperConfig<?> config) {
      return Stream.concat(delegate.findAliases(config).stream(), aliases.stream()).toList();
    }
  }
}
