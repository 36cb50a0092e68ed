package example.pawl.internal;

import example.pawl.Connection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The credential of a connection: a fixed token, or a source that rotates it. */
record Tokens(Supplier<String> source, String origin, boolean rotates) {
  static Tokens of(Connection connection) {
    if (connection.tokenSource() != null) {
      return new Tokens(connection.tokenSource(), "the token function", true);
    }
    String file = Gateways.firstOf(connection.tokenFile());
    String fixed =
        Gateways.firstOf(
            trim(connection.token()), file == null ? trim(System.getenv("PAWL_TOKEN")) : null);
    String path = Gateways.firstOf(file, System.getenv("PAWL_TOKEN_FILE"));
    if (fixed == null && path == null) {
      throw Failures.invalid(
          "no token; set PAWL_TOKEN (see pawl auth token) or PAWL_TOKEN_FILE, or pass one");
    }
    Tokens tokens =
        fixed != null
            ? new Tokens(() -> fixed, "the token", false)
            : new Tokens(() -> read(path), "the token file " + path, true);
    tokens.get();
    return tokens;
  }

  private static String read(String path) {
    try {
      return Files.readString(Path.of(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String trim(@Nullable String text) {
    String stripped = text == null ? "" : text.strip();
    return stripped.startsWith("\uFEFF") ? stripped.substring(1).strip() : stripped;
  }

  String get() {
    String token;
    try {
      token = trim(source.get());
    } catch (RuntimeException e) {
      throw Failures.invalid("cannot read " + origin, e);
    }
    if (token.isEmpty()) {
      throw Failures.invalid(origin + " is empty");
    }
    if (!Gateways.isPrintable(token)) {
      throw Failures.invalid(origin + " contains invalid characters");
    }
    return token;
  }

  /** Returns what two tokens of one credential share: a JWT's issuer and subject, or the token. */
  static List<String> identityOf(String token) {
    String[] parts = token.split("\\.", -1);
    try {
      JsonNode claims =
          parts.length == 3 ? Json.object(Base64.getUrlDecoder().decode(parts[1])) : null;
      if (claims != null && claims.path("iss").isString() && claims.path("sub").isString()) {
        return List.of(claims.get("iss").asString(), claims.get("sub").asString());
      }
      return List.of(token);
    } catch (IllegalArgumentException e) {
      return List.of(token);
    }
  }
}
