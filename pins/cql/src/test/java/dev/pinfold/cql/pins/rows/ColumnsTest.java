package dev.pinfold.cql.pins.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.model.Cid;
import dev.pinfold.model.ClassLabel;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.testkit.Samples;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Tests the encoding of the rows that release 1.0.0 has written.
class ColumnsTest {

  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");

  private static Pin decode(List<String> userAllocations) {
    List<RequestRef> refs =
        List.of(
            new RequestRef(RequestId.of(1, 1, 0), true, PinMode.RECURSIVE, 1, 1),
            new RequestRef(RequestId.of(2, 2, 0), true, PinMode.RECURSIVE, 1, 1),
            new RequestRef(RequestId.of(3, 3, 0), true, PinMode.DIRECT, 1, 1));
    return Columns.fromStored(
        new Pin(
            Cid.parse("QmYwAPJzv5CZsnA625s3Xf2nemtYgPpHdWEz79ojWnPbdG"),
            Samples.some(1, 1).toBuilder().userAllocations(userAllocations).build(),
            NOW,
            refs.getFirst().id(),
            refs,
            List.of("a"),
            new TreeMap<>(Map.of("a", Placement.assigned(PlacementStatus.QUEUED, 1, NOW))),
            PinStatus.QUEUED,
            0,
            NOW,
            3));
  }

  /// The entries and the checksum are the output of release 1.0.0.
  @Test
  void rowWithClassesAndTiers_keepsItsChecksum() {
    Pin pin =
        decode(
            List.of(
                "@class named 1 -1 gold",
                "@tier named 0 0 cold 0 0",
                "@request 00000000-0002-8000-8000-000080000000 named 2 -2 gold",
                "@tier-of 00000000-0002-8000-8000-000080000000 named 0 0 cold 0 0",
                "@request 00000000-0003-8000-8000-0000c0000000 named 3 -3 gold"));
    assertEquals(new ClassLabel("gold", false, 3, -3), pin.requests().getLast().label());
    assertEquals(1_543_008_151, Columns.of(pin, 3, 1).get("checksum"));
  }

  @Test
  void preferredPeerThatResemblesARootSize_isKept() {
    List<String> entries = List.of("@store root-size unknown");
    assertEquals(entries, Columns.of(decode(entries), 3, 1).get("user_allocations"));
  }
}
