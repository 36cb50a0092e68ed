package example.pawl.spring;

import example.pawl.internal.Defaults;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Further properties under "pawl". The released record {@link PawlProperties} cannot grow.
 *
 * @param defaults Can be "safe", and has no effect.
 * @param mdcBaggage The keys of the baggage that a step puts into the MDC.
 */
@ConfigurationProperties("pawl")
record ValueProperties(@Nullable String defaults, @DefaultValue Set<String> mdcBaggage) {
  ValueProperties {
    if (defaults != null && !defaults.isBlank()) {
      Defaults.requireSafe(defaults);
    }
  }
}
