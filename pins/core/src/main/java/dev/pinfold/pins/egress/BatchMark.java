package dev.pinfold.pins.egress;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.records.RecordJson;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Makes an addition to a record idempotent. The record lists the last batch of each recent meter,
/// oldest first: `"meters": [[meter, sequence, epoch second]]`.
record BatchMark(String meter, long sequence, Instant now) {
  private static final String FIELD = "meters";
  private static final int KEPT_MIN = 8;
  private static final int KEPT_MAX = 256;
  private static final Duration KEPT = Duration.ofDays(7);

  /// Returns the last batch of a meter that a record includes, or 0.
  static long last(ObjectNode record, String meter) {
    return record
        .path(FIELD)
        .valueStream()
        .filter(mark -> mark.path(0).asText().equals(meter))
        .mapToLong(mark -> mark.path(1).asLong())
        .findAny()
        .orElse(0);
  }

  /// Returns the record with the addition and this mark, or unchanged if it includes the batch.
  byte[] addOnce(byte @Nullable [] json, Consumer<ObjectNode> addition) {
    ObjectNode record = RecordJson.readOrEmpty(json);
    if (last(record, meter) < sequence) {
      addition.accept(record);
      ArrayNode marks = record.withArrayProperty(FIELD);
      marks.removeIf(mark -> mark.path(0).asText().equals(meter));
      marks.addArray().add(meter).add(sequence).add(now.getEpochSecond());
      long expired = now.minus(KEPT).getEpochSecond();
      while (marks.size() > KEPT_MAX
          || (marks.size() > KEPT_MIN && marks.path(0).path(2).asLong() < expired)) {
        marks.remove(0);
      }
    }
    return RecordJson.write(record);
  }
}
