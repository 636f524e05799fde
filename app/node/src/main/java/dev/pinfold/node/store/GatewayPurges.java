package dev.pinfold.node.store;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.feeds.caches.Purger;
import dev.pinfold.gateway.CacheTags;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.access.GatewayAccess;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.records.RecordKind;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Purges content that the gateway may no longer serve from the HTTP cache in front of it.
///
/// Each purge is repeated some seconds later. Until every server has seen the change, a request can
/// put the content back into the cache.
///
/// Thread-safe.
final class GatewayPurges implements Serving.WriteListener, AutoCloseable {

  /// A purge is repeated after one to two of these intervals.
  private static final Duration INTERVAL = GatewayAccess.TTL.plusSeconds(3);

  private static final int TAGS_MAX = 2_000;

  private final Purger purger;
  private final PeriodicTask task =
      new PeriodicTask("gateway-purges", this::repeat, INTERVAL).on(Thread.ofVirtual());
  private Set<String> recent = new HashSet<>();
  private Set<String> due = Set.of();

  GatewayPurges(Purger purger) {
    this.purger = purger;
    task.startAfter(INTERVAL);
  }

  @Override
  public void applied(Command command, @Nullable Outcome outcome) {
    if (!(outcome instanceof Outcome.Refused) && withdraws(command, outcome)) {
      purge(CacheTags.of(command.cid()));
    }
  }

  /// Moving or repairing replicas withdraws nothing, so it leaves the cache intact.
  private static boolean withdraws(Command command, @Nullable Outcome outcome) {
    return command instanceof Command.Release
        || command instanceof Command.HandOver
        || (command instanceof Command.Want want && want.spec().mode() == PinMode.DIRECT)
        || (outcome instanceof Outcome.Done(Pin pin, _, _)
            && pin != null
            && pin.requests().stream().anyMatch(RequestRef::isRejected));
  }

  @Override
  public void written(String kind, String id) {
    if (kind.equals(RecordKind.OWNER_GATEWAYS.storedName())) {
      purge(CacheTags.ofOwner(Integer.parseInt(id)));
    }
  }

  synchronized void purge(String tag) {
    purger.add(List.of(tag));
    recent.add(recent.size() < TAGS_MAX ? tag : CacheTags.ALL);
  }

  private synchronized Duration repeat() {
    purger.add(due);
    due = recent;
    recent = new HashSet<>();
    return INTERVAL;
  }

  @Override
  public void close() {
    task.close();
    purger.close();
  }
}
