package example.pawl.spring;

import example.pawl.Connection;

/** A bean that changes the connection after the properties apply, for example its token source. */
@FunctionalInterface
public interface ConnectionCustomizer {
  void customize(Connection.Builder builder);
}
