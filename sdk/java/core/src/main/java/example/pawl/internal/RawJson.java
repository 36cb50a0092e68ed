package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import tools.jackson.core.JsonGenerator;
import tools.jackson.core.io.SerializedString;
import tools.jackson.databind.JacksonSerializable;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.jsontype.TypeSerializer;

/** JSON text that a generator copies at once. It would encode a String character by character. */
public final class RawJson extends JacksonSerializable.Base {
  private final byte[] json;

  public RawJson(byte[] json) {
    this.json = json;
  }

  public byte[] bytes() {
    return json;
  }

  void writeTo(JsonGenerator out) {
    out.writeRawValue(new Encoded(new String(json, UTF_8)));
  }

  @Override
  public void serialize(JsonGenerator out, SerializationContext context) {
    writeTo(out);
  }

  @Override
  public void serializeWithType(
      JsonGenerator out, SerializationContext context, TypeSerializer ids) {
    writeTo(out);
  }

  private static final class Encoded extends SerializedString {
    private static final long serialVersionUID = 1L;

    Encoded(String text) {
      super(text);
      _unquotedUTF8Ref = text.getBytes(UTF_8);
    }
  }
}
