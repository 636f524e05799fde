package dev.pinfold.pins.access;

import dev.pinfold.pins.egress.EgressBatch;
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
  }
}
