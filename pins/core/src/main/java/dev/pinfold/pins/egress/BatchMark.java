package dev.pinfold.pins.egress;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Makes an addition to a record idempotent. The record lists the last batch of each recent meter,
/// oldest first.
record BatchMark(String meter, long sequence, Instant now) {
  private static final int KEPT_MIN = 8;
  private static final int KEPT_MAX = 256;
  private static final Duration KEPT = Duration.ofDays(7);

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  record Entry(String meter, long sequence, long epochSecond) {}

  /// Returns the last batch of a meter that a record includes, or 0.
  static long last(List<Entry> marks, String meter) {
    return marks.stream()
        .filter(mark -> mark.meter.equals(meter))
        .mapToLong(Entry::sequence)
        .findAny()
        .orElse(0);
  }

  boolean isIn(List<Entry> marks) {
    return last(marks, meter) >= sequence;
  }

  /// Returns the marks with this one, and without expired ones.
  List<Entry> addTo(List<Entry> old) {
    List<Entry> marks = new ArrayList<>(old);
    marks.removeIf(mark -> mark.meter.equals(meter));
    marks.add(new Entry(meter, sequence, now.getEpochSecond()));
    long expired = now.minus(KEPT).getEpochSecond();
    while (marks.size() > KEPT_MAX
        || (marks.size() > KEPT_MIN && marks.getFirst().epochSecond < expired)) {
      marks.removeFirst();
    }
    return marks;
  }
}
