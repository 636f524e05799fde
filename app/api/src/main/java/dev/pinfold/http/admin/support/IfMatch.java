package dev.pinfold.http.admin.support;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Sha256;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.error.Failure;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The `If-Match` header of a change.
///
/// @param expected the version that the caller has read; null if the change is unconditional
public record IfMatch(@Nullable Long expected) {

  private static final Pattern VERSION = Pattern.compile("\"?([0-9]{1,18})\"?");

  public static IfMatch of(Exchange exchange) {
    String text = exchange.header("If-Match");
    if (text == null) {
      return new IfMatch(null);
    }
    Matcher version = VERSION.matcher(text.strip());
    if (!version.matches()) {
      throw Failure.of(
              400, ErrorCodes.INVALID_IF_MATCH, "The If-Match header is not a valid version.")
          .with("header", "If-Match")
          .with("found", text)
          .with("allowed", "one version, such as \"12\"; 0 if the request must not exist")
          .raise();
    }
    return new IfMatch(Long.valueOf(version.group(1)));
  }

  /// Returns a version for settings that have no stored one. It is a hash of 48 bits, which
  /// JavaScript represents exactly.
  ///
  /// @param settings values whose strings are equal in every process
  public static long versionOf(@Nullable Object... settings) {
    return ByteBuffer.wrap(Sha256.of(Arrays.toString(settings))).getLong() >>> 16;
  }

  /// Rejects the change with status 412 if the caller has read another version.
  public void require(long version) {
    if (expected != null && expected != version) {
      throw Failure.of(
              412,
              ErrorCodes.VERSION_CONFLICT,
              "The settings have changed since they were read. Read them again and retry.")
          .raise();
    }
  }
}
