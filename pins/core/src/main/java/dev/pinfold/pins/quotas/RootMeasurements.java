package dev.pinfold.pins.quotas;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.DirectRules;
import dev.pinfold.pins.rules.SizeRules;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/// Obtains the size of the root block for direct requests that have joined a recursive pin. An
/// agent reports it with the result of a requested check.
///
/// Thread-safe.
public final class RootMeasurements {

  /// A request can be lost. The delay doubles, because a check reads the whole DAG and agents of
  /// earlier releases report no size.
  private static final Duration FIRST_RETRY = Duration.ofMinutes(1);

  private static final int DOUBLINGS_MAX = 10;

  private record Attempt(int number, Instant at) {
    boolean isOverdue(Instant now) {
      return now.isBefore(at)
          || now.isAfter(at.plus(FIRST_RETRY.multipliedBy(1L << Math.min(number, DOUBLINGS_MAX))));
    }
  }

  private static final int REMEMBERED_MAX = 100_000;

  private final PinWriter writer;
  private final PinStore store;
  private final Predicate<String> isAvailable;
  private final BiConsumer<String, Pin> check;
  private final QuotaChecks quotas;
  private final Clock clock;
  private final Cache<Cid, Attempt> requested =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).build();

  /// @param check asks a peer to check a pin
  public RootMeasurements(
      PinWriter writer,
      PinStore store,
      Predicate<String> isAvailable,
      BiConsumer<String, Pin> check,
      QuotaChecks quotas,
      Clock clock) {
    this.writer = writer;
    this.store = store;
    this.isAvailable = isAvailable;
    this.check = check;
    this.quotas = quotas;
    this.clock = clock;
  }

  /// Asks one holder of a pin for the size, unless this server has done so recently.
  public void request(Cid cid) {
    Instant now = clock.instant();
    Attempt last = requested.getIfPresent(cid);
    Pin pin = last == null || last.isOverdue(now) ? store.pin(cid) : null;
    if (pin == null || !DirectRules.lacksBlockSize(pin)) {
      return;
    }
    List<String> holders =
        pin.placements().keySet().stream()
            .filter(peer -> holds(peer, pin) && isAvailable.test(peer))
            .toList();
    if (!holders.isEmpty()) {
      int number = last == null ? 0 : last.number() + 1;
      check.accept(holders.get(number % holders.size()), pin);
      requested.put(cid, new Attempt(number, now));
    }
  }

  /// Stores a holder's report if the size is unknown, and checks the quotas that wait for it.
  public void record(String peer, Cid cid, long bytes) {
    Pin pin = store.pin(cid);
    if (pin == null || !holds(peer, pin)) {
      return;
    }
    if (DirectRules.lacksBlockSize(pin) && (pin.size() == 0 || bytes <= pin.size())) {
      requested.invalidate(cid);
      pin = writer.applyVerdict(SizeRules.measure(cid, PinMode.DIRECT, bytes));
    }
    if (pin != null) {
      quotas.reported(pin, peer, 0, bytes);
    }
  }

  private static boolean holds(String peer, Pin pin) {
    Placement placement = pin.placements().get(peer);
    return placement != null && placement.status() == PlacementStatus.PINNED;
  }
}
