package dev.pinfold.pins.testkit;

import dev.pinfold.pins.ForwardingPinStore;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import java.time.Instant;
import java.util.List;

/// Lets several servers use one embedded store as they use a keyspace. Its opener closes that
/// store.
public final class SharedStore extends ForwardingPinStore {
  private final PinStore store;

  public SharedStore(PinStore store) {
    this.store = store;
  }

  @Override
  protected PinStore delegate() {
    return store;
  }

  @Override
  public boolean isShared() {
    return true;
  }

  @Override
  public List<Outcome> apply(List<Submission> batch) {
    return store.apply(batch);
  }

  @Override
  public int forget(Instant before, int max) {
    return store.forget(before, max);
  }

  @Override
  public void close() {}
}
