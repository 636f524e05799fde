package dev.pinfold.pins.service;

import dev.pinfold.pins.egress.EgressWarnings;
import java.util.function.BiConsumer;

/// Passes exceeded quotas to a listener, such as the server's webhooks. Thread-safe.
public final class QuotaEvents {

  /// Receives exceeded quotas on the thread that detected them. It must not throw.
  @FunctionalInterface
  public interface Listener {
    /// See [QuotaEvents#report].
    void exceeded(Owner owner, String resource, long used, long allowed);
  }

  private volatile Listener listener = (_, _, _, _) -> {};

  private volatile BiConsumer<Owner, EgressWarnings.Warning> egressListener = (_, _) -> {};

  QuotaEvents() {}

  /// Replaces the listener for egress warnings. If it throws, the warning is repeated.
  public void listenToEgress(BiConsumer<Owner, EgressWarnings.Warning> next) {
    egressListener = next;
  }

  /// Reports that an owner is near or at its egress quota.
  public void report(Owner owner, EgressWarnings.Warning warning) {
    egressListener.accept(owner, warning);
  }

  /// Replaces the listener.
  public void listen(Listener next) {
    listener = next;
  }

  /// Reports that a quota has rejected or stopped a request. The listener may access the store.
  ///
  /// @param resource `pins` or `bytes`
  public void report(Owner owner, String resource, long used, long allowed) {
    listener.exceeded(owner, resource, used, allowed);
  }
}
