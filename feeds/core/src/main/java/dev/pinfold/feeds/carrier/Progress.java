package dev.pinfold.feeds.carrier;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.RowJson;
import dev.pinfold.feeds.Source;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The progress of a copy, stored as JSON next to its rows. Times are Unix milliseconds.
///
/// @param history the source's history
/// @param position all changes up to this one are in the copy, or will be covered by the scan
/// @param token see [Source.Position]
/// @param stamp the fencing token with which the progress was saved
/// @param build the id of the rebuild that created this copy, or 0
/// @param walk the running full scan, or null
/// @param checked when the last full scan finished
/// @param answered the id of the last completed check command
/// @param differences the rows that the last check repaired
record Progress(
    String history,
    long position,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String token,
    long stamp,
    long build,
    @Nullable Walk walk,
    long checked,
    long answered,
    long differences) {
  /// The reason for a full scan.
  enum Purpose {
    /// The copy is empty.
    FILL,
    /// The copy has rows from another history or an expired position.
    COPY,
    /// The copy is expected to match the source.
    CHECK
  }

  /// A full scan of the source's rows, followed by a scan of the copy's keys.
  ///
  /// @param order the id of the last check command when the scan began
  /// @param sweeps whether the scan has reached the copy's keys
  /// @param rows the number of source rows scanned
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

  Source.Position reached() {
    return new Source.Position(position, token);
  }

  Progress at(Source.Position reached) {
    return new Progress(
        history,
        reached.number(),
        reached.token(),
        stamp,
        build,
        walk,
        checked,
        answered,
        differences);
  }

  Progress stamped(long next) {
    return new Progress(
        history, position, token, next, build, walk, checked, answered, differences);
  }

  Progress with(Walk next) {
    return new Progress(
        history, position, token, stamp, build, next, checked, answered, differences);
  }

  /// Returns the progress after one page of the scan.
  Progress behind(Page<?> page, int found, long now) {
    Walk was = Objects.requireNonNull(walk);
    long rows = was.rows() + (was.sweeps() ? 0 : page.items().size());
    long all = was.differences() + (was.purpose() == Purpose.CHECK ? found : 0);
    if (page.next() == null && (was.sweeps() || was.purpose() == Purpose.FILL)) {
      return new Progress(history, position, token, stamp, build, null, now, was.order(), all);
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
