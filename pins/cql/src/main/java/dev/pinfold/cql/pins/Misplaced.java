package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.cql.pins.changes.Events;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Moves pins that are in the wrong partition because they were written with another slot hash key.
/// See [Slots#misplaced].
///
/// If the CID has since been pinned in the correct partition, the requests that their owners have
/// not recreated are merged into that pin.
final class Misplaced {

  private static final String DELETE_PIN = "DELETE FROM pins WHERE slot = ? AND cid = ?";
  private static final String DELETE_EVENTS = "DELETE FROM pin_events WHERE slot = ? AND cid = ?";

  private final Cql cql;
  private final Slots slots;
  private final Events events;
  private final MovablePinStore store;

  /// @param store where the pins are put again
  Misplaced(Cql cql, Slots slots, Events events, MovablePinStore store) {
    this.cql = cql;
    this.slots = slots;
    this.events = events;
    this.store = store;
  }

  /// Whether a row of `pins` is where nobody looks for it.
  boolean has(Row row) {
    return slots.of(PinRows.cid(row)) != row.getInt("slot");
  }

  /// Moves a pin.
  ///
  /// @param stored the decoded pin
  /// @param rows all that its partition has of it
  /// @return false if it lacks requests, and stays
  boolean move(Stored stored, List<Row> rows) {
    Cid cid = PinRows.cid(rows.getFirst());
    int slot = rows.getFirst().getInt("slot");
    Pin pin = stored.pin();
    if (pin != null) {
      List<PinRequest> requests = requests(pin, stored.lead(), rows);
      if (requests == null) {
        return false;
      }
      Pin there = store.pin(cid);
      if (there == null) {
        store.install(
            List.of(new PinImage(cid, pin, requests, events.elsewhere(slot, cid), pin.version())));
      } else {
        add(requests, pin, there);
      }
    }
    // Not conditional: nobody writes there.
    ByteBuffer key = ByteBuffer.wrap(cid.bytes());
    cql.write(
        List.of(
            cql.prepare(DELETE_PIN).bind(slot, key), cql.prepare(DELETE_EVENTS).bind(slot, key)));
    return true;
  }

  /// The requests of a pin, in their order; null if one is missing.
  private static @Nullable List<PinRequest> requests(
      Pin pin, @Nullable PinRequest lead, List<Row> rows) {
    Map<RequestId, PinRequest> found = new HashMap<>();
    if (lead != null) {
      found.put(lead.id(), lead);
    }
    for (Row row : rows) {
      if (row.getByte("part") == PinRows.REQUEST) {
        RequestId id = PinRows.id(Objects.requireNonNull(row.getByteBuffer("key")));
        found.putIfAbsent(id, PinRows.request(id, pin.cid(), row, pin.statusOf(id)));
      }
    }
    List<PinRequest> requests = new ArrayList<>();
    for (RequestRef ref : pin.requests()) {
      PinRequest request = found.get(ref.id());
      if (request == null) {
        return null;
      }
      requests.add(request);
    }
    return requests;
  }

  private void add(List<PinRequest> requests, Pin from, Pin there) {
    Set<String> peers = new TreeSet<>(there.placements().keySet());
    peers.addAll(from.placements().keySet());
    Allocator allocator = Allocator.fixed(from.allocations(), List.copyOf(peers));
    for (PinRequest request : requests) {
      boolean again =
          there.requests().ofOwner(request.owner()).stream()
              .anyMatch(ref -> ref.id().equals(request.id()) || (ref.keyed() && request.keyed()));
      if (!again) {
        store
            .apply(
                new Command.Want(
                    from.cid(),
                    request.id(),
                    request.keyed(),
                    request.spec(),
                    request.created(),
                    allocator,
                    null))
            .orThrow();
      }
    }
  }
}
