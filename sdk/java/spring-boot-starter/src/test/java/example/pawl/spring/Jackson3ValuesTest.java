package example.pawl.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;

import example.pawl.JsonCodec;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.json.JsonMapper;

class Jackson3ValuesTest extends ValuesTest {
  @Override
  ApplicationContextRunner withMapper(ApplicationContextRunner runner) {
    return runner.withBean(JsonMapper.class, () -> new JsonMapper());
  }

  @Test
  void anExplicitNullIsStillNoPrimitive() {
    JsonCodec codec = connect("pawl.exact-values=true").codec();
    assertThrows(
        IOException.class, () -> codec.read("{\"age\":null}".getBytes(UTF_8), Before.class));
  }
}
