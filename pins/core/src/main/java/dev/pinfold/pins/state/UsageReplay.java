package dev.pinfold.pins.state;

import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Computes the usage of open days at a restore point, from one reading of each owner's counters
/// and the charges after it.
///
/// A change that was in flight during the reading may be counted twice or not at all. The restored
/// pins reveal that difference, which is then booked at the time of the reading.
///
/// Not thread-safe.
final class UsageReplay {
  // The kinds of the lines. Their id is the number of the owner or account.
  static final String READING = "usage-reading";
  static final String CHARGE = "usage-charge";

  /// The counters of an owner.
  ///
  /// @param current null if the counters did not include all pins
  /// @param firstDay the day of the first change, in days since 1970
  record Reading(Instant at, @Nullable Usage current, long firstDay, List<UsageChange> changes) {}

  record Charge(Instant at, Usage difference) {}

  private static final class Account {
    final Map<LocalDate, UsageChange> days = new TreeMap<>();
    Instant read = Instant.EPOCH;
    @Nullable Usage expected;

    void book(Usage difference, Instant at) {
      days.merge(
          UsageChange.dayOf(at),
          UsageChange.of(difference, at),
          (one, other) -> {
            long[] sums = one.values();
            long[] more = other.values();
            Arrays.setAll(sums, i -> sums[i] + more[i]);
            return UsageChange.of(sums);
          });
    }
  }

  private final Map<Integer, Account> accounts = new HashMap<>();

  void add(int owner, Reading reading) {
    Account account = new Account();
    account.read = reading.at();
    account.expected = reading.current();
    for (int i = 0; i < reading.changes().size(); i++) {
      account.days.put(LocalDate.ofEpochDay(reading.firstDay() + i), reading.changes().get(i));
    }
    accounts.put(owner, account);
  }

  void add(int owner, Charge charge) {
    Account account = accounts.computeIfAbsent(owner, _ -> new Account());
    if (charge.at().isAfter(account.read)) {
      account.book(charge.difference(), charge.at());
      account.expected =
          account.expected == null ? null : account.expected.plus(charge.difference());
    }
  }

  /// Installs the result in a store that has all its pins.
  void install(PinStore store) {
    accounts.forEach(
        (owner, account) -> {
          if (account.expected != null) {
            account.book(store.usage().of(owner).minus(account.expected), account.read);
          }
          account.days.values().removeIf(UsageChange.NONE::equals);
          account.days.forEach((day, change) -> store.usage().install(owner, day, change));
        });
  }
}
