package example.pawl;

import example.pawl.internal.Json;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A CloudEvent, and the options of the call that sends it. */
public final class Event extends Options<Event> {
  public Event(String type) {
    member("type", type);
  }

  @Override
  Event self() {
    return this;
  }

  /** Returns the members that are set as a JSON object, with the data as the codec writes it. */
  public byte[] toJson(JsonCodec codec) {
    return Json.write(body(codec));
  }

  /** Sets the payload. */
  public Event data(@Nullable Object value) {
    return payload("data", value);
  }

  /** Sets the ID, which identifies a duplicate together with the source. */
  public Event id(@Nullable String value) {
    return member("id", value);
  }

  /** Sets the producer. */
  public Event source(@Nullable String value) {
    return member("source", value);
  }

  /** Sets the subject. */
  public Event subject(@Nullable String value) {
    return member("subject", value);
  }

  /** Sets when the event occurred. */
  public Event time(Instant value) {
    return member("time", value);
  }

  /** Sets the media type of the data. */
  public Event datacontenttype(@Nullable String value) {
    return member("datacontenttype", value);
  }

  /** Sets the URI of the schema of the data. */
  public Event dataschema(@Nullable String value) {
    return member("dataschema", value);
  }
}
