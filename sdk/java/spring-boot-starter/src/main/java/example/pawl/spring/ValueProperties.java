package example.pawl.spring;

import java.util.Set;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Further properties under "pawl". The released record {@link PawlProperties} cannot grow.
 *
 * @param exactValues Whether clients and handlers keep offsets, scales and private fields.
 * @param mdcBaggage The keys of the baggage that a step puts into the MDC.
 */
@ConfigurationProperties("pawl")
record ValueProperties(
    @DefaultValue("false") boolean exactValues, @DefaultValue Set<String> mdcBaggage) {}
