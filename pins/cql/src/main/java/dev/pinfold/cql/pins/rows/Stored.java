package dev.pinfold.cql.pins.rows;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The decoded row of a pin.
///
/// @param pin the pin, or null if it never existed or was removed
/// @param version the row's version, even for a removed pin; 0 if there is no row
/// @param number the last change number, which is its position in the feed. For a pin imported from
///   another store it is less than the version.
/// @param leadVersion the version of the leading request, or 0 without one
public record Stored(@Nullable Pin pin, long version, long number, long leadVersion) {

  /// A missing row.
  public static final Stored NOTHING = new Stored(null, 0, 0, 0);

  /// The columns of the row; those of a removed pin if there was no row.
  public Map<String, Object> columns() {
    return pin == null ? Columns.gone(version, number) : Columns.of(pin, number, leadVersion);
  }

  /// The leading request, or null.
  public @Nullable PinRequest lead() {
    return pin == null || pin.lead() == null ? null : lead(pin.lead());
  }

  /// The leading request if it has that id; else null.
  @Nullable PinRequest lead(RequestId id) {
    if (pin == null || !id.equals(pin.lead())) {
      return null;
    }
    RequestRef ref = pin.requests().find(id);
    return ref == null
        ? null
        : new PinRequest(
            id,
            pin.cid(),
            ref.keyed(),
            PlacementNotes.leadingSpec(pin),
            pin.created(),
            pin.statusOf(ref),
            leadVersion);
  }
}
