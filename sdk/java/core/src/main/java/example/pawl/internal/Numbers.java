package example.pawl.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Keeps the numbers in JSON text exact. pawl stores a number as a 64-bit integer or a double. */
public final class Numbers {
  /** A double keeps any number with this many digits. */
  private static final int SAFE_DIGITS = 15;

  /** Decodes JSON, and rejects a number with a point or an exponent where it needs an integer. */
  public interface Decoder {
    @Nullable Object read(byte[] json) throws IOException;
  }

  private final byte[] json;
  private int start;
  private int end;

  private Numbers(byte[] json) {
    this.json = json;
  }

  /** Returns the text, or throws if pawl would round one of its numbers. */
  public static byte[] requireExact(byte[] json) throws IOException {
    for (Numbers numbers = new Numbers(json); numbers.next(); ) {
      if (!survives(numbers.text())) {
        throw new IOException(
            "the number "
                + numbers.text()
                + " does not fit into 64 bits; round it, or send it as a string");
      }
    }
    return json;
  }

  /** Decodes the text, and accepts a whole number such as 1e+17 as an integer. */
  public static @Nullable Object read(byte[] json, Decoder decoder) throws IOException {
    try {
      return decoder.read(json);
    } catch (IOException e) {
      byte[] plain = withPlainIntegers(json);
      if (Arrays.equals(plain, json)) {
        throw e;
      }
      return decoder.read(plain);
    }
  }

  /** Returns whether every number is an integer that pawl stores as it is written. */
  public static boolean hasOnlyIntegers(byte[] json) {
    return !new Numbers(json).next();
  }

  private static byte[] withPlainIntegers(byte[] json) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int copied = 0;
    for (Numbers numbers = new Numbers(json); numbers.next(); ) {
      BigDecimal number = new BigDecimal(numbers.text()).stripTrailingZeros();
      if (number.scale() <= 0 && Double.isFinite(number.doubleValue())) {
        out.write(json, copied, numbers.start - copied);
        out.writeBytes(number.toPlainString().getBytes(US_ASCII));
        copied = numbers.end;
      }
    }
    out.write(json, copied, json.length - copied);
    return out.toByteArray();
  }

  private static boolean survives(String text) {
    boolean hasExponent = text.contains("E") || text.contains("e");
    if (text.length() <= SAFE_DIGITS && !hasExponent) {
      return true;
    }
    BigDecimal number = new BigDecimal(text);
    if (!hasExponent
        && number.scale() == 0
        && number.toBigInteger().bitLength() <= (number.signum() < 0 ? 63 : 64)) {
      return true;
    }
    double real = Double.parseDouble(text);
    return Double.isFinite(real)
        && (text.equals(Double.toString(real)) || printed(real).compareTo(number) == 0);
  }

  /** Returns the number that pawl prints for a double. */
  private static BigDecimal printed(double real) {
    for (int digits = Math.abs(real) < Double.MIN_NORMAL ? 1 : SAFE_DIGITS; ; digits++) {
      BigDecimal rounded = new BigDecimal(real, new MathContext(digits, RoundingMode.HALF_EVEN));
      if (Double.parseDouble(rounded.toString()) == real) {
        return rounded;
      }
    }
  }

  /** Moves to the next number outside of a string that is not a short integer. */
  private boolean next() {
    for (int at = end; at < json.length; ) {
      if (json[at] == '"') {
        at = stringEnd(at);
      } else if (json[at] == '-' || isDigit(json[at])) {
        start = at;
        do {
          at++;
        } while (at < json.length && isDigit(json[at]));

        end = at;
        while (end < json.length && (isDigit(json[end]) || isSymbolOfNumber(json[end]))) {
          end++;
        }
        if (end > at || end - start > SAFE_DIGITS) {
          return true;
        }
      } else {
        at++;
      }
    }
    return false;
  }

  private int stringEnd(int quote) {
    int at = quote + 1;
    while (at < json.length && json[at] != '"') {
      at += json[at] == '\\' ? 2 : 1;
    }
    return at + 1;
  }

  private static boolean isDigit(byte character) {
    return character >= '0' && character <= '9';
  }

  private static boolean isSymbolOfNumber(byte character) {
    return switch (character) {
      case '.', 'e', 'E', '+', '-' -> true;
      default -> false;
    };
  }

  private String text() {
    return new String(json, start, end - start, US_ASCII);
  }
}
