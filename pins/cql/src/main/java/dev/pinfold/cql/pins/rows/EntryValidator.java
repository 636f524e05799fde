package dev.pinfold.cql.pins.rows;

import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Validates list entries against the primary data.
public interface EntryValidator {

  /// The current state of each pin, and of one request on it.
  ///
  /// @param ids null where only the pin is needed
  List<Found> look(List<? extends @Nullable RequestId> ids, List<Cid> cids);

  /// Returns a recent state of a pin without a read, or [Stored#NOTHING]. It may be outdated.
  default Stored recent(Cid cid) {
    return Stored.NOTHING;
  }
}
