package dev.pinfold.backup;

import dev.pinfold.documents.storage.Envelope;
import java.time.Instant;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// A moment of a database: all that was written by then.
public final class Moment {

  /// The last one that was archived, whatever clocks said.
  public static final Moment NEWEST = new Moment(Long.MAX_VALUE, Long.MAX_VALUE, null);

  private final long time;
  private final long entry;
  private final @Nullable String branch;

  private Moment(long time, long entry, @Nullable String branch) {
    this.time = time;
    this.entry = entry;
    this.branch = branch;
  }

  /// A time, in the newest history that had begun by then.
  public static Moment at(Instant time) {
    return new Moment(time.toEpochMilli(), Long.MAX_VALUE, null);
  }

  /// The moment right behind an entry.
  static Moment behind(Envelope last) {
    return new Moment(Long.MAX_VALUE, last.number(), HexFormat.of().toHexDigits(last.branch()));
  }

  /// The same in one branch, where two servers have written at the same time.
  ///
  /// @param id as a [Timeline.Stretch] has it, or its beginning
  public Moment in(String id) {
    return new Moment(time, entry, id);
  }

  /// Whether an entry of its history was written by then.
  boolean has(Position position) {
    return position.time() <= time && position.entry() <= entry;
  }

  /// Whether it lies in a part, or behind it.
  boolean reaches(Part part) {
    long first = part instanceof Piece piece ? piece.first() : part.end().entry();
    return part.from() <= time
        && first <= entry
        && isIn(HexFormat.of().toHexDigits(part.end().branch()));
  }

  boolean reaches(Timeline.Stretch stretch) {
    return stretch.from().toEpochMilli() <= time && isIn(stretch.branch());
  }

  private boolean isIn(String id) {
    return branch == null || id.startsWith(branch);
  }
}
