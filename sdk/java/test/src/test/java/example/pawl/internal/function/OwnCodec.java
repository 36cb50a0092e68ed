package example.pawl.internal.function;

import example.pawl.JsonCodec;
import example.pawl.internal.Json;
import java.io.IOException;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/** A codec whose mapper the SDK cannot inspect. */
final class OwnCodec implements JsonCodec {
  @Override
  public byte[] write(@Nullable Object value) throws IOException {
    return Json.CODEC.write(value);
  }

  @Override
  public @Nullable Object read(byte[] json, Type type) throws IOException {
    return Json.CODEC.read(json, type);
  }
}
