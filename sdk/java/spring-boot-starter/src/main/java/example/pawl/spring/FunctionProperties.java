package example.pawl.spring;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under "pawl.functions".
 *
 * @param cacheSize The number of suspended functions that keep their thread.
 * @param stallTimeout The time that a function may compute or block before the worker is stalled.
 */
@ConfigurationProperties("pawl.functions")
record FunctionProperties(
    @Nullable Integer cacheSize, @DefaultValue("10s") Duration stallTimeout) {}
