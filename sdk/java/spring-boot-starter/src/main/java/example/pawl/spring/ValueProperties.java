package example.pawl.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Further properties under "pawl". The released record {@link PawlProperties} cannot grow.
 *
 * @param exactValues Whether clients and handlers keep offsets, scales and private fields.
 */
@ConfigurationProperties("pawl")
record ValueProperties(@DefaultValue("false") boolean exactValues) {}
