package dev.pinfold.pins.classes;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Topology;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asks the reconciler to visit all pins when a server starts with other storage classes or
/// failure domains than the last one. One thread calls [#step].
public final class PolicyWatch {

  private static final String ID = "placement-policy";

  /// Replaces the stored policy while the servers disagree. A server with the old configuration may
  /// run the visit, so each server of a rolling restart requests another one.
  private static final String MIXED = "mixed";

  private record Stored(String policy) {}

  private static final RecordTable<Stored> TABLE = RecordTable.of(RecordKind.SERVER, Stored.class);

  private final Registry registry;
  private final List<String> allocateBy;
  private final Supplier<Topology> topology;
  private final Runnable visitAll;
  private @Nullable String applied;

  public PolicyWatch(
      Registry registry, List<String> allocateBy, Supplier<Topology> topology, Runnable visitAll) {
    this.registry = registry;
    this.allocateBy = allocateBy;
    this.topology = topology;
    this.visitAll = visitAll;
  }

  /// Compares this server's policy with the stored one. There is never more work to do.
  public boolean step() {
    String own = describe();
    String stored = TABLE.getOrDefault(registry, ID).policy;
    if (!own.equals(stored) && !own.equals(applied)) {
      visitAll.run();
      store(own);
    } else if (!own.equals(stored) && !stored.equals(MIXED)) {
      store(MIXED);
    }
    applied = own;
    return false;
  }

  private String describe() {
    StringBuilder text = new StringBuilder(String.join(" ", allocateBy));
    new TreeMap<>(topology.get().classes())
        .forEach(
            (name, each) ->
                text.append("; ").append(name).append(each.tags()).append(each.allocateBy()));
    return text.toString();
  }

  private void store(String policy) {
    TABLE.put(registry, ID, new Stored(policy));
  }
}
