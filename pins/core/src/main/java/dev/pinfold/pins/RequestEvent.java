package dev.pinfold.pins;

import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import java.time.Instant;
import java.util.List;

/// A committed change of a request of which its owner is notified. A change has at most one event
/// of each kind for a request.
///
/// @param number the number of the change in the [feed][PinStore#changes]
/// @param name the request's name; empty for a removal
/// @param size the size of pinned content in the request's mode; 0 if it was not measured yet
/// @param error the reason for a failure; otherwise empty
public record RequestEvent(
    long number,
    Instant at,
    Kind kind,
    RequestId request,
    Cid cid,
    String name,
    long size,
    String error) {

  /// The kinds of events. Their names are stored.
  public enum Kind {
    PINNED,
    FAILED,
    REMOVED,
    EXPIRED;

    public boolean isRemoval() {
      return this == REMOVED || this == EXPIRED;
    }
  }

  /// A page of events. It may be empty without being the last.
  ///
  /// @param last the number to continue after
  /// @param more whether the next page can be read at once
  public record Page(List<RequestEvent> events, long last, boolean more) {}

  public RequestEvent withName(String other) {
    return new RequestEvent(number, at, kind, request, cid, other, size, error);
  }

  /// Returns whether the request belongs to an owner of a range.
  public boolean isOf(KeyRange owners) {
    return owners.containsOwner(request.owner());
  }
}
