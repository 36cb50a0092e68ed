package example.pawl;

import java.util.Map;

/**
 * Describes a call to client middleware.
 *
 * @param operation the name of the method in lower case with hyphens, such as "give-up"
 * @param path relative to the namespace unless it starts with a slash
 * @param headers can be changed; the case of their names is ignored
 */
public record Call(
    String operation, String namespace, String method, String path, Map<String, String> headers) {}
