package example.pawl.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import example.pawl.JsonCodec;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns what one attempt streams into the JSON of its chunks. */
public final class Chunker {
  private static final int CHUNK_BYTES_MAX = 64 << 10;
  private static final Pattern LONE_SURROGATE = Pattern.compile("\\p{Cs}");
  private static final String REPLACEMENT = Character.toString(0xFFFD);

  /** It fits into a chunk, even with twelve bytes of JSON for each character. */
  private static final Pattern PIECE = Pattern.compile(".{1,4096}", Pattern.DOTALL);

  /** Readers get a gap for it. */
  private static final byte[] OMITTED = "{\"pawl.omitted\":true}".getBytes(UTF_8);

  /** The half of the character in which the last text has ended, or nothing. */
  private String half = "";

  List<byte[]> encode(JsonCodec codec, @Nullable Object chunk) {
    if (chunk instanceof CharSequence text) {
      return split(text).stream().map(Json::write).toList();
    }
    byte[] json = Json.repair(Json.encode(codec, "the chunk", chunk));
    return List.of(json.length <= CHUNK_BYTES_MAX ? json : OMITTED);
  }

  /** Returns the chunks of a text, which can end inside a character that the next one completes. */
  public synchronized List<String> split(CharSequence text) {
    String joined = half + text;
    boolean isCut =
        !joined.isEmpty() && Character.isHighSurrogate(joined.charAt(joined.length() - 1));
    int end = joined.length() - (isCut ? 1 : 0);
    half = joined.substring(end);
    if (isCut && end == 0) {
      return List.of();
    }

    String whole = LONE_SURROGATE.matcher(joined.substring(0, end)).replaceAll(REPLACEMENT);
    return Json.write(whole).length <= CHUNK_BYTES_MAX
        ? List.of(whole)
        : PIECE.matcher(whole).results().map(MatchResult::group).toList();
  }
}
