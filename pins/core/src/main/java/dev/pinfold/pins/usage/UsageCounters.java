package dev.pinfold.pins.usage;

import java.time.LocalDate;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A store's counters of stored content. They change together with the pins.
///
/// A command changes the current [Usage] of the affected owners, and adds to their [UsageChange] of
/// that day. Installing a pin from another store changes only the current usage.
///
/// Thread-safe. Calls may block.
public interface UsageCounters {

  /// An owner's current usage, and its changes on consecutive days.
  ///
  /// @param consistent false if a concurrent command may be included in only some of the values
  record Reading(Usage current, List<UsageChange> changes, boolean consistent) {}

  /// Returns an owner's current usage.
  Usage of(int owner);

  /// Returns the size of all requested content. Each CID counts once.
  long totalBytes();

  /// Reads an owner's current usage, and its changes from `first` to `last` inclusive.
  Reading read(int owner, LocalDate first, LocalDate last);

  /// Replaces an owner's change of one day with the one from another store. No commands may run
  /// meanwhile.
  void install(int owner, LocalDate day, UsageChange change);

  /// Returns false if the store has pins that the counters do not include, because an older version
  /// wrote them.
  boolean isComplete();

  /// Waits until the counters include all acknowledged commands. A store that can recount its pins
  /// while it serves also does so, if its counters are incomplete.
  ///
  /// @param cancelled ends a recount early, without effect
  void settle(BooleanSupplier cancelled);

  /// Allows the store to delete the changes up to and including this day.
  void forget(LocalDate day);
}
