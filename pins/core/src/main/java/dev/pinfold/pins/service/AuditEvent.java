package dev.pinfold.pins.service;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pinfold.pins.records.AsText;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// An audit log entry for a server-wide change. Changes to a single pin are recorded as a
/// [dev.pinfold.pins.PinEvent].
///
/// @param kind the name of a [Kind], or an unknown name that a later version stored
/// @param caller the name of the token or user, never a secret; `configuration` for a configuration
///   change that a server detected
/// @param requestId the request id from the response and the log, or `start`
/// @param owner the affected owner, or null
/// @param details a description of the change; may be empty
public record AuditEvent(
    @AsText Instant at,
    String kind,
    String caller,
    @JsonProperty("request") String requestId,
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
    JOB_ENDED,
    FEED_CHANGED;

    /// The name in stored data and on the wire; never changed.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
