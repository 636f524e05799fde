package dev.pinfold.pins.testkit;

import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.time.Clock;

/// Runs the contract of request events on [MemoryPinStore].
class MemoryRequestEventsTest extends RequestEventsContract {

  MemoryRequestEventsTest() {
    super(
        new PinStoreContract() {
          @Override
          protected PinStore open(RetryPolicy retries, Clock clock) {
            return new MemoryPinStore(new PinRules(retries), clock);
          }

          @Override
          protected PinStore reopen(PinStore store) {
            return store;
          }
        });
  }

  /// The store lacks the counts that the invariants need.
  @Override
  void holdsWhatAlwaysHolds() {}

  /// The store cannot install pins.
  @Override
  void installedPins_haveNoEvents() {}
}
