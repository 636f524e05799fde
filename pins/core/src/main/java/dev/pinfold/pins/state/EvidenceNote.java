package dev.pinfold.pins.state;

import dev.pinfold.model.Evidence;
import dev.pinfold.model.Placement;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Stores the [Evidence] of a placement at the end of its `error`, as in `[hashed=0;synced=0;]`.
/// The times are milliseconds since `observed`.
///
/// CQL rows and exports use this form, because release 1.0.0 rejects a new schema or field. Its
/// servers replace the error whenever they change the state, and so leave no outdated evidence.
public final class EvidenceNote {

  private static final Pattern NOTE =
      Pattern.compile(
          "\\[(?:hashed=(-?\\d{1,18});)?(?:synced=(-?\\d{1,18});)?(damaged;)?(root;)?]\\z");

  private EvidenceNote() {}

  /// Returns the stored form of the error. One that ends like a note always gets a note.
  public static String write(Placement placement) {
    Evidence evidence = placement.evidence();
    String error = placement.error();

    if (evidence.equals(Evidence.NONE) && !NOTE.matcher(error).find()) {
      return error;
    }
    return error
        + "["
        + time("hashed", evidence.hashed(), placement.observed())
        + time("synced", evidence.synced(), placement.observed())
        + (evidence.damaged() ? "damaged;" : "")
        + (evidence.root() ? "root;]" : "]");
  }

  private static String time(String name, @Nullable Instant time, Instant observed) {
    return time == null ? "" : name + "=" + (time.toEpochMilli() - observed.toEpochMilli()) + ";";
  }

  /// Decodes a placement whose error is in the stored form.
  public static Placement read(Placement stored) {
    Matcher note = NOTE.matcher(stored.error());
    if (!note.find()) {
      return stored;
    }
    return new Placement(
        stored.status(),
        stored.epoch(),
        stored.attempts(),
        stored.error().substring(0, note.start()),
        stored.assigned(),
        stored.observed(),
        stored.due(),
        new Evidence(
            time(note.group(1), stored.observed()),
            time(note.group(2), stored.observed()),
            note.group(3) != null,
            note.group(4) != null));
  }

  private static @Nullable Instant time(@Nullable String millis, Instant observed) {
    return millis == null ? null : observed.plusMillis(Long.parseLong(millis));
  }
}
