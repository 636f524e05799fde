package dev.pinfold.pins.access;

import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.egress.EgressWarnings;
import dev.pinfold.pins.records.ConcurrentWrites;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageLedger;
import java.util.function.Consumer;

/// The writing side of gateway metering, which runs on the leader, or on every server of a CQL
/// store.
public record EgressRecorder(Services services) implements Consumer<EgressBatch> {

  /// Applies a batch. It is idempotent.
  @Override
  public void accept(EgressBatch batch) {
    batch.applyTo(
        services.store(),
        services.registry(),
        new UsageLedger(services).progress().firstOpen(),
        services.clock().instant());
    services.tierChanges().afterReads(batch.reads());
    ConcurrentWrites.runAll(
        batch.charges().stream()
            .map(EgressBatch.Charge::owner)
            .distinct()
            .<Runnable>map(owner -> () -> checkQuota(owner))
            .toList());
  }

  /// Warns an owner who has come near or reached its egress quota.
  public void checkQuota(int number) {
    new EgressWarnings(services.registry())
        .check(
            number,
            services.clock().instant(),
            warning -> {
              Owner owner = services.owners().find(services.owners().nameOf(number));
              if (owner != null && owner.number() == number) {
                services.quotaEvents().report(owner, warning);
              }
            });
  }
}
