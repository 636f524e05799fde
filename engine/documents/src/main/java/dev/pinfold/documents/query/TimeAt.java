package dev.pinfold.documents.query;

import dev.pinfold.documents.value.NodeNames;
import dev.pinfold.documents.value.Packed;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueType;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads timestamps from documents. A timestamp is an RFC 3339 string with a date, a time and a
/// zone (`2027-01-31T18:00:00Z`, `2027-01-31 19:00+01:00`). Numbers are not timestamps, because
/// seconds cannot be distinguished from milliseconds. Stateless.
final class TimeAt {

  /// Length of the shortest, `2027-01-31T18:00Z`.
  private static final int TEXT_MIN = 17;

  /// Length of the longest, with nanoseconds and the seconds of a zone.
  private static final int TEXT_MAX = 38;

  private static final int DATE = 10;

  private TimeAt() {}

  /// Returns the earliest timestamp at a path, including those in arrays, or null if none exists.
  static @Nullable Instant first(byte[] packed, Path path, NodeNames names) {
    List<Instant> times = new ArrayList<>(1);
    IndexedReach.values(
        packed,
        0,
        NodeNames.ROOT,
        path,
        names,
        (pos, _) -> {
          if (Packed.type(packed, pos) == ValueType.ARRAY) {
            Packed.Elements elements = new Packed.Elements(packed, pos);
            while (elements.next()) {
              add(times, read(packed, elements.value()));
            }
          } else {
            add(times, read(packed, pos));
          }
          return false;
        });
    return times.isEmpty() ? null : Collections.min(times);
  }

  private static void add(List<Instant> times, @Nullable Instant time) {
    if (time != null) {
      times.add(time);
    }
  }

  private static @Nullable Instant read(byte[] b, int pos) {
    if (Packed.type(b, pos) != ValueType.STRING) {
      return null;
    }
    int start = Packed.textStart(b, pos);
    int length = Packed.textLength(b, pos);
    if (length < TEXT_MIN || length > TEXT_MAX || b[start + DATE - 3] != '-') {
      return null;
    }
    String text = new String(b, start, length, StandardCharsets.UTF_8);
    if (text.length() == length && text.charAt(DATE) == ' ') {
      text = text.substring(0, DATE) + 'T' + text.substring(DATE + 1);
    }
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeParseException _) {
      return null;
    }
  }
}
