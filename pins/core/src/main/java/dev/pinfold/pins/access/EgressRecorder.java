package dev.pinfold.pins.access;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.pins.egress.AccessCounts;
import dev.pinfold.pins.egress.EgressBatch;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.UsageLedger;
import java.lang.System.Logger;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// The writing side of gateway metering, which runs on the leader, or on every server of a CQL
/// store.
public record EgressRecorder(Services services) implements Consumer<EgressBatch> {
  private static final Logger LOG = System.getLogger(EgressRecorder.class.getName());
  private static final Duration CLEANUP_INTERVAL = Duration.ofSeconds(5);
  private static final Duration CLEANUP_BACKOFF = Duration.ofMinutes(1);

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

  /// Deletes the access counts of removed pins in the background, and returns the action that stops
  /// it.
  public Runnable startCleanup() {
    AccessCounts counts = new AccessCounts(services.store(), services.registry());
    AtomicBoolean stopped = new AtomicBoolean();
    PeriodicTask task =
        new PeriodicTask(
            Thread.ofPlatform().name("access-cleanup").daemon(),
            () -> counts.cleanUp(stopped::get) ? Duration.ZERO : CLEANUP_INTERVAL,
            failure -> {
              LOG.log(
                  stopped.get() ? Logger.Level.DEBUG : Logger.Level.WARNING,
                  "cannot delete the access counts of removed pins; retrying",
                  failure);
              return CLEANUP_BACKOFF;
            });
    task.startAfter(CLEANUP_INTERVAL);
    return () -> {
      stopped.set(true);
      task.stop();
      task.join();
    };
  }
}
