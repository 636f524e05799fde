package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.TierPolicy;
import dev.pinfold.pins.access.EgressRecorder;
import dev.pinfold.pins.classes.ClassRecords;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.Wish;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Moves between tiers and their bills, judged by the hosts' own records.
abstract class TiersContract extends FleetSection {

  private long batches;

  TiersContract(PinStoreContract contract) {
    super(contract);
  }

  private void setPolicy(Owner owner, Tier tier, Duration coldAfter) {
    fleet
        .services
        .classes()
        .setPolicy(owner.number(), new TierPolicy(tier, Duration.ZERO, coldAfter));
  }

  private void awaitOn(Cid cid, String... hosts) {
    fleet.until(() -> fleet.holders(cid).equals(List.of(hosts)));
  }

  private void read(Owner payer, Cid cid, long count) {
    EgressBatch.Reads reads =
        new EgressBatch.Reads(cid.toString(), count, clock.millis(), Map.of(payer.number(), count));
    new EgressRecorder(fleet.services)
        .accept(new EgressBatch("meter", ++batches, List.of(), List.of(reads)));
  }

  private void awaitBill(Owner owner, Tier billed) {
    Map<String, Integer> accounts = fleet.services.classes().read(owner.number()).accounts();
    assertTrue(accounts.containsKey(ClassRecords.key(billed)));
    accounts.forEach(
        (key, account) ->
            fleet.until(
                () ->
                    store.usage().of(account).bytes()
                        == (ClassRecords.tierOf(key) == billed ? FakeHosts.PIN_BYTES : 0)));
  }

  @Test
  void sharedPin_idleAndThenReadByOneOwner_movesDownAndUpAtThatOwnersCost() {
    fleet.join(Tier.HOT, "r", "hot");
    fleet.join(Tier.COLD, "r", "cold");
    Owner reader = fleet.services.owners().create("reader", Quota.UNLIMITED);
    setPolicy(fleet.owner, Tier.HOT, Duration.ofDays(90));
    setPolicy(reader, Tier.HOT, Duration.ofMinutes(1));
    Cid cid = fleet.pin(1, 1).getFirst();
    fleet.services.pins().want(reader, Wish.of(cid, PinSpec.DEFAULT, true));
    fleet.run(70);
    assertEquals(List.of("hot"), fleet.holders(cid));

    setPolicy(fleet.owner, Tier.HOT, Duration.ofMinutes(1));
    fleet.failOver();
    awaitOn(cid, "cold");
    assertTrue(
        store.events(cid, 100).stream()
            .anyMatch(event -> "tiers".equals(EventDetails.of(event).actor())));
    long version = pin(cid).version();
    read(reader, cid, 2);
    assertEquals(version, pin(cid).version());

    read(reader, cid, 1);
    // The bills must not change while a store on CQL publishes its counters.
    setPolicy(reader, Tier.HOT, Duration.ofDays(90));
    awaitOn(cid, "hot");
    awaitBill(reader, Tier.HOT);
    awaitBill(fleet.owner, Tier.COLD);
  }
}
