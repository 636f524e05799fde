package dev.pinfold.feeds.carrier;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.RowJson;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// How far a copy is; kept beside its rows, as JSON. Times are milliseconds since 1970.
///
/// @param history of the source
/// @param position all changes up to this one are in the copy, or before the walk
/// @param stamp with which it was saved
/// @param build the order to rebuild that made this copy; 0 if none did
/// @param walk null if none is under way
/// @param checked when the last walk ended
/// @param answered the last order to check that a walk has fulfilled
/// @param differences that the last check found and mended
record Progress(
    String history,
    long position,
    long stamp,
    long build,
    @Nullable Walk walk,
    long checked,
    long answered,
    long differences) {
  /// Why all rows are walked.
  enum Purpose {
    /// The copy is empty.
    FILL,
    /// It has rows of another time.
    COPY,
    /// It should be right.
    CHECK
  }

  /// A walk over the rows of the source, and then over the keys of the copy.
  ///
  /// @param order the last one to check, when it began
  /// @param sweeps whether it is at the keys of the copy
  /// @param rows of the source that were walked
  record Walk(
      Purpose purpose,
      long order,
      boolean sweeps,
      @Nullable String after,
      long rows,
      long differences) {
    static Walk of(Purpose purpose, long order) {
      return new Walk(purpose, order, false, null, 0, 0);
    }
  }

  static Progress parse(String json) {
    return RowJson.read(json.getBytes(UTF_8), Progress.class);
  }

  String json() {
    return new String(RowJson.write(this), UTF_8);
  }

  /// Whether the copy has had all rows.
  boolean whole() {
    return walk == null || walk.purpose() == Purpose.CHECK;
  }

  Progress at(long reached) {
    return new Progress(history, reached, stamp, build, walk, checked, answered, differences);
  }

  Progress stamped(long next) {
    return new Progress(history, position, next, build, walk, checked, answered, differences);
  }

  Progress with(Walk next) {
    return new Progress(history, position, stamp, build, next, checked, answered, differences);
  }

  /// Behind a page of the walk.
  Progress behind(Page<?> page, int found, long now) {
    Walk was = Objects.requireNonNull(walk);
    long rows = was.rows() + (was.sweeps() ? 0 : page.items().size());
    long all = was.differences() + (was.purpose() == Purpose.CHECK ? found : 0);
    if (page.next() == null && (was.sweeps() || was.purpose() == Purpose.FILL)) {
      return new Progress(history, position, stamp, build, null, now, was.order(), all);
    }
    return with(
        new Walk(
            was.purpose(),
            was.order(),
            was.sweeps() || page.next() == null,
            page.next(),
            rows,
            all));
  }
}
