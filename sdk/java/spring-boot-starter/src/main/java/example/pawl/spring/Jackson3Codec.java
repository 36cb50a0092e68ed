package example.pawl.spring;

import example.pawl.Connection;
import example.pawl.internal.codec.MappedCodec;
import org.springframework.beans.factory.BeanFactory;
import tools.jackson.databind.json.JsonMapper;

/** A codec that uses a mapper of Jackson 3, which is the default of Spring Boot 4. */
final class Jackson3Codec extends MappedCodec {
  Jackson3Codec(JsonMapper mapper) {
    super(new Jackson3Mapper(mapper));
  }

  static void apply(BeanFactory beans, Connection.Builder builder) {
    beans
        .getBeanProvider(JsonMapper.class)
        .ifUnique(mapper -> builder.codec(new Jackson3Codec(mapper)));
  }
}
