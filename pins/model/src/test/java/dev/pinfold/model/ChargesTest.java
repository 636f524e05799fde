package dev.pinfold.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ChargesTest {

  private static final int OWNER = 1;
  private static final int OTHER_OWNER = 2;
  private static final int CLASS_ACCOUNT = -1;
  private static final int TIER_ACCOUNT = -2;
  private static final long SIZE = 50_000;

  @Test
  void accounts_rejectedRequestBesideAnotherOwner_countThePinWithoutBytes() {
    Pin pin = withRejectedRequestAndActiveOneOf(OTHER_OWNER);

    assertEquals(Map.of(OWNER, 0L, OTHER_OWNER, SIZE), Charges.of(pin));
    assertEquals(
        Map.of(CLASS_ACCOUNT, 0L, TIER_ACCOUNT, 0L), Charges.ofAccounts(pin, pin.requests()));
  }

  @Test
  void accounts_rejectedRequestBesideAnActiveOneOfItsOwner_ignoreTheRejectedLabels() {
    Pin pin = withRejectedRequestAndActiveOneOf(OWNER);

    assertEquals(Map.of(OWNER, SIZE), Charges.of(pin));
    assertEquals(Map.of(), Charges.ofAccounts(pin, pin.requests()));
  }

  /// Only the rejected request has a class and a tier.
  private static Pin withRejectedRequestAndActiveOneOf(int owner) {

    PinSpec spec =
        PlacementNotes.withLabels(
            PinSpec.DEFAULT,
            new ClassLabel("eu", true, OWNER, CLASS_ACCOUNT),
            new TierLabel(Tier.HOT, true, OWNER, TIER_ACCOUNT, 0, Instant.EPOCH));
    RequestRef rejected = RequestRef.of(RequestId.of(1, OWNER, 0), false, spec).rejected();
    return new Pin(
        Cid.v1(Cid.RAW, Multihash.of(Multihash.SHA2_256, new byte[32])),
        spec,
        Instant.EPOCH,
        rejected.id(),
        List.of(rejected, request(2, owner)),
        List.of(),
        new TreeMap<>(),
        PinStatus.PINNED,
        SIZE,
        Instant.EPOCH,
        1);
  }

  private static RequestRef request(long millis, int owner) {
    return new RequestRef(RequestId.of(millis, owner, 0), false, PinMode.RECURSIVE, 1, 1);
  }
}
