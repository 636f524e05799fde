package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Encodes numbers in object names, so that a listing is the only index that an archive needs.
/// Objects with other names do not belong to the archive and are ignored.
final class Names {

  private static final Pattern NUMBERS = Pattern.compile("[0-9a-f]{8,16}(-[0-9a-f]{8,16})*");

  private Names() {}

  static String of(String folder, long... numbers) {
    return Arrays.stream(numbers)
        .mapToObj(number -> String.format("%08x", number))
        .collect(Collectors.joining("-", folder + "/", ""));
  }

  /// Stores numbers as the content of an object, in the same encoding.
  static void write(Archive archive, String name, long... numbers) {
    archive.put(name, of("", numbers).getBytes(UTF_8));
  }

  /// Reads the numbers of [#write], or returns null if the object is missing or damaged.
  static long @Nullable [] read(Archive archive, String name, int count) {
    byte[] content = archive.intact(name);
    return content == null ? null : numbers(new String(content, UTF_8), count).orElse(null);
  }

  /// Returns the numbers in a name, if it consists of exactly `count` numbers.
  static Optional<long[]> numbers(String name, int count) {
    return Optional.of(name.substring(name.indexOf('/') + 1))
        .filter(NUMBERS.asMatchPredicate())
        .map(
            own ->
                Arrays.stream(own.split("-", -1))
                    .mapToLong(HexFormat::fromHexDigitsToLong)
                    .toArray())
        .filter(numbers -> numbers.length == count);
  }
}
