package dev.pinfold.pins.usage;

import dev.pinfold.model.Charges;
import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// An amount of stored content, or a difference between two amounts. A CID counts once for each
/// owner who requests or retains it, whatever its status and its number of replicas.
///
/// @param pins the number of distinct CIDs
/// @param bytes the sum of their sizes, as far as peers have reported them
public record Usage(long pins, long bytes) {

  public static final Usage ZERO = new Usage(0, 0);

  public Usage plus(Usage other) {
    return new Usage(pins + other.pins, bytes + other.bytes);
  }

  public Usage minus(Usage other) {
    return new Usage(pins - other.pins, bytes - other.bytes);
  }

  /// Replaces negative values, which incomplete counters can have, with 0.
  public Usage atLeastZero() {
    return new Usage(Math.max(0, pins), Math.max(0, bytes));
  }

  /// Computes how a change of a pin affects the usage of each owner.
  ///
  /// @param before null if the pin did not exist
  /// @param after null if the pin was removed
  /// @return the differences other than zero, by owner number
  public static Map<Integer, Usage> differences(@Nullable Pin before, @Nullable Pin after) {
    if (before != null
        && after != null
        && before.size() == after.size()
        && before.rootSize() == after.rootSize()
        && before.requests().equals(after.requests())) {
      return Map.of();
    }
    return subtract(before, after, Charges::of);
  }

  /// Returns the [#differences] of the owners and those of their class and tier accounts, which
  /// have negative numbers. A store counts both alike.
  public static Map<Integer, Usage> counterDifferences(@Nullable Pin before, @Nullable Pin after) {
    Map<Integer, Usage> owners = differences(before, after);
    if (!hasLabels(before) && !hasLabels(after)) {
      return owners;
    }
    Map<Integer, Usage> all = subtract(before, after, Charges::ofAccounts);
    all.putAll(owners);
    return all;
  }

  private static boolean hasLabels(@Nullable Pin pin) {
    return pin != null
        && (pin.hasClasses()
            || pin.requests().kinds().stream().anyMatch(ref -> ref.tier() != null));
  }

  private static Map<Integer, Usage> subtract(
      @Nullable Pin before,
      @Nullable Pin after,
      BiFunction<Pin, List<RequestRef>, Map<Integer, Long>> charges) {
    Map<Integer, Usage> differences = new HashMap<>();
    if (after != null) {
      charges
          .apply(after, Charges.affected(after, before))
          .forEach((owner, bytes) -> differences.put(owner, new Usage(1, bytes)));
    }
    if (before != null) {
      charges
          .apply(before, Charges.affected(before, after))
          .forEach((owner, bytes) -> differences.merge(owner, new Usage(-1, -bytes), Usage::plus));
      differences.values().removeIf(ZERO::equals);
    }
    return differences;
  }

  /// Returns the bytes that a pin contributes to [UsageCounters#totalBytes].
  public static long storedBytes(@Nullable Pin pin) {
    return pin == null || pin.isReleased() ? 0 : pin.size();
  }
}
