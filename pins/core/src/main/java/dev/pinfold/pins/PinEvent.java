package dev.pinfold.pins;

import java.time.Instant;

/// An entry in the history of a pin.
///
/// @param owner the number of the owner who caused the event, or 0
/// @param peer the peer on which the event occurred, or an empty string
/// @param details an error, a description of the change, or the id of a released or expired
///     request; may be empty. The server appends the request and the actor of a command, each after
///     a tab
public record PinEvent(Instant at, Kind kind, int owner, String peer, String details) {

  /// The details of an `UNASSIGNED` event for a removed peer that held the content. For a
  /// bulk-loaded pin, this stored string can be the only evidence of a lost replica.
  public static final String HOLDER_REMOVED = "the peer was removed with its replica";

  /// The details of a `CHANGED` event for a size that was stored before any peer had the content.
  public static final String UPLOADED = "the upload was measured";

  /// An event that an owner caused.
  public static PinEvent by(int owner, Kind kind, Instant at) {
    return new PinEvent(at, kind, owner, "", "");
  }

  /// An event on a peer.
  public static PinEvent on(String peer, Kind kind, String details, Instant at) {
    return new PinEvent(at, kind, 0, peer, details);
  }

  /// Kinds of events.
  public enum Kind {
    REQUESTED(0),
    CHANGED(1),
    RELEASED(2),
    EXPIRED(3),
    ASSIGNED(4),
    PINNED(5),
    FAILED(6),
    UNASSIGNED(7),
    UNPINNED(8),
    RECOVERED(9),
    DRIFTED(10);

    private final int number;

    Kind(int number) {
      this.number = number;
    }

    /// Number in stored data; never reused.
    public int number() {
      return number;
    }

    /// Returns the kind with this stored number.
    ///
    /// @throws IllegalArgumentException if the number is unknown
    public static Kind of(int number) {
      for (Kind kind : values()) {
        if (kind.number == number) {
          return kind;
        }
      }
      throw new IllegalArgumentException("unknown event kind " + number);
    }
  }
}
