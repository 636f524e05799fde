package dev.pinfold.mongo.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Operation;
import java.math.BigDecimal;
import org.bson.BsonValue;

/// Encodes a value as a string. The strings are equal exactly if a [Collation] finds the values
/// equal, they sort in the same order, and none is a prefix of another. This is a stored format.
public final class SortKey {
  private static final char END = 1;

  /// A byte is written as the character with this offset, above [#END].
  private static final int OFFSET = 2;

  /// The sum of a character and its counterpart in descending order.
  private static final int MIRROR = 258;

  private static final int EXPONENT_BIAS = 8_192;

  // The kinds of numbers. Negative and positive numbers are next to zero.
  private static final int NAN = 0;
  private static final int NEGATIVE_INFINITY = 1;
  private static final int ZERO = 3;
  private static final int POSITIVE_INFINITY = 5;

  private final StringBuilder out = new StringBuilder();
  private final Collation collation;

  private SortKey(Collation collation) {
    this.collation = collation;
  }

  public static String of(BsonValue value, Collation collation, boolean descending) {
    SortKey key = new SortKey(collation);
    key.put(Collation.rank(value));
    key.content(value);
    if (descending) {
      key.mirror(0);
    }
    return key.out.toString();
  }

  private void put(int unsignedByte) {
    out.append((char) (unsignedByte + OFFSET));
  }

  private void put(long number, int bytes) {
    for (int at = bytes - 1; at >= 0; at--) {
      put((int) (number >>> (Byte.SIZE * at)) & 0xFF);
    }
  }

  private void put(byte[] bytes) {
    for (byte each : bytes) {
      put(each & 0xFF);
    }
    out.append(END);
  }

  private void mirror(int from) {
    for (int at = from; at < out.length(); at++) {
      out.setCharAt(at, (char) (MIRROR - out.charAt(at)));
    }
  }

  private void content(BsonValue value) {
    Operation.progress(Operation.STEP + Values.length(value));
    switch (value.getBsonType()) {
      case MIN_KEY, MAX_KEY, NULL, UNDEFINED -> {}
      case INT32, INT64, DOUBLE, DECIMAL128 -> number(value);
      case STRING, SYMBOL -> put(collation.bytesOf(value));
      case DOCUMENT -> {
        value
            .asDocument()
            .forEach(
                (name, member) -> {
                  put(Collation.rank(member));
                  put(name.getBytes(UTF_8));
                  content(member);
                });
        out.append(END);
      }
      case ARRAY -> {
        value
            .asArray()
            .forEach(
                element -> {
                  put(Collation.rank(element));
                  content(element);
                });
        out.append(END);
      }
      case BINARY -> {
        put(value.asBinary().getData().length, Integer.BYTES);
        put(value.asBinary().getType() & 0xFF);
        put(value.asBinary().getData());
      }
      case OBJECT_ID -> put(value.asObjectId().getValue().toByteArray());
      case BOOLEAN -> put(value.asBoolean().getValue() ? 1 : 0);
      case DATE_TIME -> put(value.asDateTime().getValue() ^ Long.MIN_VALUE, Long.BYTES);
      case TIMESTAMP -> put(value.asTimestamp().getValue(), Long.BYTES);
      case REGULAR_EXPRESSION -> {
        put(value.asRegularExpression().getPattern().getBytes(UTF_8));
        put(value.asRegularExpression().getOptions().getBytes(UTF_8));
      }
      case JAVASCRIPT -> put(value.asJavaScript().getCode().getBytes(UTF_8));
      case JAVASCRIPT_WITH_SCOPE -> {
        put(value.asJavaScriptWithScope().getCode().getBytes(UTF_8));
        content(value.asJavaScriptWithScope().getScope());
      }
      case DB_POINTER -> {
        put(value.asDBPointer().getNamespace().getBytes(UTF_8));
        put(value.asDBPointer().getId().toByteArray());
      }
      case END_OF_DOCUMENT -> throw new IllegalArgumentException("not a value");
    }
  }

  /// Writes the kind of number, and then the exponent and the significant digits.
  private void number(BsonValue value) {
    if (!Numbers.isFinite(value)) {
      put(
          Numbers.isNaN(value)
              ? NAN
              : Numbers.real(value) < 0 ? NEGATIVE_INFINITY : POSITIVE_INFINITY);
      return;
    }
    BigDecimal exact = Numbers.exact(value).stripTrailingZeros();
    put(ZERO + exact.signum());
    if (exact.signum() != 0) {
      int start = out.length();
      put(EXPONENT_BIAS + exact.precision() - exact.scale(), Short.BYTES);
      put(exact.unscaledValue().abs().toString().getBytes(UTF_8));
      if (exact.signum() < 0) {
        mirror(start);
      }
    }
  }
}
