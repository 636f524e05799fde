package dev.pinfold.pins.usage;

import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An amount of stored content, or a difference between two amounts. A CID counts once for each
/// owner who requests it, whatever its status and its number of replicas.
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
  /// @return the differences other than zero, by owner number; retentions belong to no owner
  public static Map<Integer, Usage> differences(@Nullable Pin before, @Nullable Pin after) {
    if (before != null
        && after != null
        && before.size() == after.size()
        && before.requests().equals(after.requests())) {
      return Map.of();
    }
    Map<Integer, Usage> differences = new HashMap<>();
    if (after != null) {
      Usage added = new Usage(1, after.size());
      after.requests().forEach(request -> differences.put(request.owner(), added));
    }
    if (before != null) {
      Usage removed = new Usage(-1, -before.size());
      Set<Integer> seen = new HashSet<>();
      for (RequestRef request : before.requests()) {
        if (seen.add(request.owner())) {
          differences.merge(request.owner(), removed, Usage::plus);
        }
      }
      differences.values().removeIf(ZERO::equals);
    }
    differences.remove(RequestId.RETENTION_OWNER);
    return differences;
  }

  /// Returns the bytes that a pin contributes to [UsageCounters#totalBytes].
  public static long storedBytes(@Nullable Pin pin) {
    return pin == null || pin.isReleased() ? 0 : pin.size();
  }
}
