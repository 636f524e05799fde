package dev.pinfold.cql.pins;

import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.rules.Change;
import java.time.Instant;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An intended change of a pin, independent of its current state.
interface Proposal {

  /// The CID of the pin.
  Cid cid();

  /// Requests on the pin to read before the change.
  Set<RequestId> needs(@Nullable Pin pin);

  /// Requests it may create: none of these ids may be on another CID.
  Set<RequestId> makes(@Nullable Pin pin);

  /// Computes the change.
  ///
  /// @param requests finds the requests that were read
  /// @param version new version of the pin
  Change change(
      Stored stored, Function<RequestId, @Nullable PinRequest> requests, Instant now, long version);

  /// The version of the pin after the change, or of its removal.
  ///
  /// @param version as given to [#change]
  long version(long version);

  /// Returns whether the new events replace all events of the CID.
  boolean replacesEvents();
}
