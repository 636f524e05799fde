package dev.pinfold.pins.background;

import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordIndex;

/// Completes a [RecordIndex] after an upgrade, a restore or a migration. Used by one thread.
public final class IndexBackfill {

  private final RecordIndex<?> index;
  private final PinStore store;
  private final Registry registry;
  private String timeline = "";
  private String position = "";
  private boolean complete;

  public IndexBackfill(RecordIndex<?> index, PinStore store, Registry registry) {
    this.index = index;
    this.store = store;
    this.registry = registry;
  }

  /// Indexes one page of records, and returns whether there are more.
  public boolean step() {
    if (!timeline.equals(store.history())) {
      timeline = store.history();
      position = "";
      complete = false;
    }
    if (complete || !store.isUpgraded()) {
      return false;
    }
    position = index.backfill(registry, position);
    complete = position.isEmpty();
    return !complete;
  }
}
