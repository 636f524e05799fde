package dev.pinfold.backup;

import dev.pinfold.documents.storage.Envelope;
import java.time.Instant;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A restore point for point-in-time recovery. It includes everything written up to that point.
public final class Moment {

  /// The last archived state, regardless of timestamps.
  public static final Moment NEWEST = new Moment(Long.MAX_VALUE, Long.MAX_VALUE, null);

  private final long time;
  private final long entry;
  private final @Nullable String branch;

  private Moment(long time, long entry, @Nullable String branch) {
    this.time = time;
    this.entry = entry;
    this.branch = branch;
  }

  /// Returns the restore point at a time, in the newest timeline that had started by then.
  public static Moment at(Instant time) {
    return new Moment(time.toEpochMilli(), Long.MAX_VALUE, null);
  }

  /// Returns the restore point immediately after a journal entry.
  static Moment behind(Envelope last) {
    return new Moment(Long.MAX_VALUE, last.number(), HexFormat.of().toHexDigits(last.branch()));
  }

  /// Restricts this restore point to one timeline, for times at which two servers were writing.
  ///
  /// @param id the timeline id from a [Timeline.Stretch], or a prefix of it
  public Moment in(String id) {
    return new Moment(time, entry, id);
  }

  /// Returns whether this restore point includes an entry of its timeline.
  boolean has(Position position) {
    return position.time() <= time && position.entry() <= entry;
  }

  /// Returns the earlier of this restore point's time and another.
  public Instant atMost(Instant other) {
    return has(other) ? other : Instant.ofEpochMilli(time);
  }

  /// Returns whether a time selects this restore point.
  boolean isTimed() {
    return time != Long.MAX_VALUE;
  }

  /// Returns the time in milliseconds since 1970.
  long millis() {
    return time;
  }

  /// Returns the time in microseconds since 1970.
  long micros() {
    return TimeUnit.MILLISECONDS.toMicros(time);
  }

  /// Returns whether this restore point includes a time.
  boolean has(Instant other) {
    return other.toEpochMilli() <= time;
  }

  /// Returns whether this restore point is within or after a part.
  boolean reaches(Part part) {
    long first = part instanceof JournalSegment segment ? segment.first() : part.end().entry();
    return part.from() <= time && first <= entry && accepts(part);
  }

  boolean reaches(Timeline.Stretch stretch) {
    return stretch.from().toEpochMilli() <= time && isIn(stretch.branch());
  }

  /// Returns whether a part is in a timeline that this restore point accepts.
  boolean accepts(Part part) {
    return isIn(HexFormat.of().toHexDigits(part.end().branch()));
  }

  private boolean isIn(String id) {
    return branch == null || id.startsWith(branch);
  }
}
