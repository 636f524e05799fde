package dev.pinfold.mongo.language;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.mongo.values.Code;
import dev.pinfold.mongo.values.Numbers;
import dev.pinfold.mongo.values.Values;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonNull;
import org.bson.BsonValue;

/// Operators on strings.
final class StringFunctions {
  /// The characters that MongoDB trims by default.
  private static final String WHITESPACE =
      "\0 \t\n\013\f\r\u00A0\u1680\u2000\u2001\u2002\u2003\u2004\u2005\u2006\u2007\u2008\u2009\u200A";

  private StringFunctions() {}

  static void define(Functions functions) {
    functions.inOrder(
        "$concat",
        BsonValue::isString,
        a ->
            Expressions.array(a.all().stream(), a.context()).stream()
                .map(Values::text)
                .collect(Collectors.joining()));
    functions.total("$toLower", 1, 1, a -> shifted(a.get(0), 'A', 'a'));
    functions.total("$toUpper", 1, 1, a -> shifted(a.get(0), 'a', 'A'));
    functions.total("$strLenCP", 1, 1, a -> (int) a.text(0).codePoints().count());
    functions.total("$strLenBytes", 1, 1, a -> a.text(0).getBytes(UTF_8).length);
    functions.total(
        "$substrCP",
        3,
        3,
        a ->
            text(
                Conversions.coerced(a.get(0))
                    .codePoints()
                    .skip(a.index(1, 0))
                    .limit(a.index(2, 0))));
    for (String name : List.of("$substr", "$substrBytes")) {
      functions.total(
          name,
          3,
          3,
          a -> {
            byte[] bytes = Conversions.coerced(a.get(0)).getBytes(UTF_8);
            long start = truncated(a.get(1));
            long length = truncated(a.get(2));
            Code.BAD_VALUE.unless(start >= 0, name + " requires a non-negative start");
            int from = Math.clamp(start, 0, bytes.length);
            int to = from + Math.clamp(length < 0 ? bytes.length : length, 0, bytes.length - from);
            Code.SUBSTRING_STARTS_IN_CHARACTER.unless(
                isBoundary(bytes, from), name + " starts in the middle of a UTF-8 character");
            Code.SUBSTRING_ENDS_IN_CHARACTER.unless(
                isBoundary(bytes, to), name + " ends in the middle of a UTF-8 character");
            return new String(bytes, from, to - from, UTF_8);
          });
    }
    functions.strict(
        "$split",
        2,
        2,
        a -> {
          Code.BAD_VALUE.unless(!a.text(1).isEmpty(), "$split requires a non-empty separator");
          return Expressions.array(parts(a.text(0), a.text(1)).map(Values::of), a.context());
        });
    functions.total("$indexOfCP", 2, 4, Functions.ofSomething(StringFunctions::indexOf));
    functions.named("$replaceOne", "input find replacement", a -> replaced(a, 1));
    functions.named("$replaceAll", "input find replacement", a -> replaced(a, Integer.MAX_VALUE));
    functions.named("$trim", "input chars", Functions.ofSomething(a -> trimmed(a, true, true)));
    functions.named("$ltrim", "input chars", Functions.ofSomething(a -> trimmed(a, true, false)));
    functions.named("$rtrim", "input chars", Functions.ofSomething(a -> trimmed(a, false, true)));
    functions.named(
        "$regexMatch",
        "input regex options",
        a ->
            !Values.isNothing(a.get(0))
                && new Filters(a.context()).regex(a.get(1), a.get(2)).test(a.get(0).asString()));
  }

  private static long truncated(BsonValue number) {
    Code.TYPE_MISMATCH.unless(
        Numbers.isInteger(number) || Math.abs(Numbers.real(number)) < Long.MAX_VALUE,
        "a byte position must be in the range of a long");
    return Numbers.of(number).longValue();
  }

  /// Returns the first code point in a range at which a string begins, or -1.
  private static int indexOf(Functions.Arguments a) {
    String text = a.text(0);
    Substring search = new Substring(a.text(1));
    int length = text.codePointCount(0, text.length());
    int from = a.index(2, 0);
    int to = Math.min(length, a.index(3, length));
    int at = from > to ? -1 : search.in(text, text.offsetByCodePoints(0, from));
    int index = at < 0 ? -1 : text.codePointCount(0, at);
    return index < to || text.isEmpty() ? index : -1;
  }

  /// Replaces the first occurrences of a string. An empty one occurs before each character and at
  /// the end.
  private static Object replaced(Functions.Arguments arguments, int count) {
    List<BsonValue> given = List.of(arguments.get(0), arguments.get(1), arguments.get(2));
    Code.TYPE_MISMATCH.unless(
        given.stream().allMatch(each -> each.isString() || Values.isNothing(each)),
        "the input, the search string and the replacement must be strings");
    if (given.stream().anyMatch(Values::isNothing)) {
      return BsonNull.VALUE;
    }
    String text = arguments.text(0);
    String wanted = arguments.text(1);
    String replacement = arguments.text(2);
    // MongoDB would insert the replacement between the bytes of a character.
    Code.NOT_IMPLEMENTED.unless(
        count == 1
            || !wanted.isEmpty()
            || replacement.isEmpty()
            || text.chars().allMatch(character -> character < 0x80),
        "$replaceAll cannot search for an empty string in text that is not ASCII");
    Substring search = new Substring(wanted);
    StringBuilder result = new StringBuilder();
    int copied = 0;
    for (int at = search.in(text, 0), done = 0; at >= 0 && done < count; done++) {
      Code.B_S_O_N_OBJECT_TOO_LARGE.unless(
          result.length() + replacement.length() <= Values.DOCUMENT_BYTES_MAX,
          "a string exceeds the maximum document size");
      arguments.context().memory().reserve(4L * replacement.length());
      result.append(text, copied, at).append(replacement);
      copied = at + wanted.length();
      at = !wanted.isEmpty() ? search.in(text, copied) : at < text.length() ? at + 1 : -1;
    }
    return result.append(text, copied, text.length()).toString();
  }

  /// Splits a text lazily, so that too many parts are refused before they exist.
  private static Stream<String> parts(String text, String separator) {
    AtomicInteger next = new AtomicInteger();
    Substring search = new Substring(separator);
    return LazyStreams.stream(
        () -> {
          int from = next.get();
          if (from > text.length()) {
            return null;
          }
          int found = search.in(text, from);
          int to = found < 0 ? text.length() : found;
          next.set(to + separator.length());
          return text.substring(from, to);
        });
  }

  private static boolean isBoundary(byte[] utf8, int at) {
    return at == utf8.length || (utf8[at] & 0xC0) != 0x80;
  }

  private static Object trimmed(Functions.Arguments arguments, boolean left, boolean right) {
    if (arguments.isGivenAsNothing(1)) {
      return BsonNull.VALUE;
    }
    BitSet removed = new BitSet();
    (Values.isMissing(arguments.get(1)) ? WHITESPACE : arguments.text(1))
        .codePoints()
        .forEach(removed::set);
    String text = arguments.text(0);
    int from = 0;
    int to = text.length();
    while (left && from < to && removed.get(text.codePointAt(from))) {
      from = text.offsetByCodePoints(from, 1);
    }
    while (right && from < to && removed.get(text.codePointBefore(to))) {
      to = text.offsetByCodePoints(to, -1);
    }
    return text.substring(from, to);
  }

  /// Changes the case of ASCII letters only, as MongoDB does.
  private static String shifted(BsonValue text, char from, char to) {
    return text(
        Conversions.coerced(text)
            .codePoints()
            .map(c -> c >= from && c < from + 26 ? c - from + to : c));
  }

  private static String text(IntStream codePoints) {
    return codePoints
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }
}
