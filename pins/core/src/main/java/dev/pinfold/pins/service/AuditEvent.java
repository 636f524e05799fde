package dev.pinfold.pins.service;

import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A change of the server as a whole, and who made it. What happens to one pin is a
/// [dev.pinfold.pins.PinEvent].
///
/// @param kind the word of a [Kind]; another one if a later version stored it
/// @param caller who asked: the name of a token or user, never a secret; `configuration` for what
///     a server found changed
/// @param requestId names the request, as in its answer and in the log; or `start`
/// @param owner whose things were changed; null if nobody's
/// @param details what was changed, in words; may be empty
public record AuditEvent(
    Instant at,
    String kind,
    String caller,
    String requestId,
    @Nullable String owner,
    String details) {

  /// What can be done.
  public enum Kind {
    OWNER_CREATED,
    OWNER_CHANGED,
    OWNER_REMOVED,
    OWNER_HANDED_OVER,
    TOKEN_CREATED,
    TOKEN_REVOKED,
    IMPORT_BEGUN,
    IMPORT_ENDED,
    SETTINGS_CHANGED,
    PEER_REMOVED,
    STORE_MOVED,
    CHECKPOINT_MADE,
    UNPINS_RELEASED,
    CLUSTER_CHANGED,
    JOB_BEGUN,
    JOB_STOPPED,
    FEED_CHANGED;

    /// The name in stored data and on the wire; never changed.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
