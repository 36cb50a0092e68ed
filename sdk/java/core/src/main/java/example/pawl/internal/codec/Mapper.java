package example.pawl.internal.codec;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import example.pawl.JsonCodec;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A mapper of Jackson 2 or 3. Its variants leave the application's own mapper unchanged. */
public interface Mapper extends JsonCodec {
  /** A member of a JSON object, with the field or the getter that supplies it. */
  record Property(String name, @Nullable Member accessor, @Nullable JsonUnwrapped unwrapped) {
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

  /** A class that the mapper writes property by property. Extras come from an any-getter. */
  record Bean(List<Property> properties, boolean keepsExtras, boolean hasTypeId) {}

  /** Returns nothing if the mapper writes the class in another way. */
  Optional<Bean> describe(Class<?> type) throws IOException;

  /** Returns a variant that also reads an object with an unknown member, or without a field. */
  Mapper tolerant();

  /** The receiver of a value. An expression would compare the string of a number as text. */
  enum Reader {
    FUNCTION,
    DEFINITION
  }

  /**
   * Returns a tolerant variant that keeps offsets, fields, type IDs and order. For a function, it
   * also keeps zones and scales.
   */
  Mapper exact(Reader reader);
}
