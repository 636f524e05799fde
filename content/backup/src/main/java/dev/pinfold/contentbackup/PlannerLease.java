package dev.pinfold.contentbackup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.pinfold.contentbackup.ContentBackup.Backlog;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Instant;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Selects the server that plans the exports, and stores its progress and backlog for the others. A
/// starting server takes the lease at once, so a failover does not wait. Two holders can overlap,
/// which at worst exports a pin twice.
///
/// Not thread-safe, except for [#backlog].
final class PlannerLease {
  private static final RecordKind KIND = RecordKind.CONTENT_PLANNER;
  private static final String ID = "planner";
  private static final long TERM_MILLIS = 30_000;

  enum Claim {
    DENIED,
    ACQUIRED,
    KEPT
  }

  /// Hints for the next holder, which makes a full pass in any case.
  ///
  /// @param position in the change feed; -1 if unknown
  /// @param cursor of the scan of all pins; null at its start
  record Progress(long position, @Nullable Cid cursor) {}

  private final Registry registry;
  private final String self = UUID.randomUUID().toString();

  /// Identifies the last write that this server has seen; null before the first claim.
  private @Nullable String seen;
  private long seenAt;
  private boolean held;
  private long writes;
  private Progress progress = new Progress(-1, null);
  private volatile Backlog backlog = new Backlog(0, 0, null, null, true, 0, 0, null, null, null);

  PlannerLease(Registry registry) {
    this.registry = registry;
  }

  Backlog backlog() {
    return backlog;
  }

  Progress progress() {
    return progress;
  }

  /// @param now a monotonic time in milliseconds
  Claim claim(long now) {
    byte[] stored = KIND.get(registry, ID);
    boolean free = seen == null || stored == null;
    if (!stamp(stored).equals(seen)) {
      held = false;
      adopt(stored, now);
    }
    if (held) {
      return Claim.KEPT;
    }
    if (free || stamp(stored).startsWith(self) || now - seenAt >= TERM_MILLIS) {
      write(progress, backlog, now);
    }
    return held ? Claim.ACQUIRED : Claim.DENIED;
  }

  /// Renews the lease if that is due or the backlog has changed.
  void publish(Progress reached, Backlog current, long now) {
    if (!current.equals(backlog) || now - seenAt >= TERM_MILLIS / 3) {
      write(reached, current, now);
    }
  }

  private void write(Progress reached, Backlog current, long now) {
    writes++;
    String stamp = self + "/" + writes;
    byte[] next =
        RecordJson.write(
            JsonNodeFactory.instance
                .objectNode()
                .put("stamp", stamp)
                .put("position", reached.position())
                .put("cursor", Objects.toString(reached.cursor(), ""))
                .put("pins", current.pins())
                .put("bytes", current.bytes())
                .put("oldest", Objects.toString(current.oldest(), ""))
                .put("progressed", Objects.toString(current.progressed(), ""))
                .put("scanning", current.scanning())
                .put("without_exporter", current.withoutExporter())
                .put("unverifiable", current.unverifiable())
                .put("error", Objects.toString(current.lastError(), ""))
                .put("write_error", Objects.toString(current.writeError(), ""))
                .put("unverifiable_reason", Objects.toString(current.unverifiableReason(), "")));
    adopt(KIND.update(registry, ID, old -> stamp(old).equals(seen) ? next : old), now);
    held = stamp.equals(seen);
  }

  private void adopt(byte @Nullable [] stored, long now) {
    seen = stamp(stored);
    seenAt = now;
    if (stored == null) {
      progress = new Progress(-1, null);
      return;
    }
    JsonNode json = RecordJson.read(stored);
    progress = new Progress(json.path("position").asLong(), optional(json, "cursor", Cid::parse));
    backlog =
        new Backlog(
            json.path("pins").asLong(),
            json.path("bytes").asLong(),
            optional(json, "oldest", Instant::parse),
            optional(json, "progressed", Instant::parse),
            json.path("scanning").asBoolean(),
            json.path("without_exporter").asLong(),
            json.path("unverifiable").asLong(),
            optional(json, "error", text -> text),
            optional(json, "write_error", text -> text),
            optional(json, "unverifiable_reason", text -> text));
  }

  private static String stamp(byte @Nullable [] stored) {
    return stored == null ? "" : RecordJson.read(stored).path("stamp").asText();
  }

  private static <T> @Nullable T optional(JsonNode json, String field, Function<String, T> parser) {
    String text = json.path(field).asText();
    return text.isEmpty() ? null : parser.apply(text);
  }
}
