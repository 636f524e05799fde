package dev.pinfold.node.webhooks;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The record in which each server of a keyspace publishes the digest of its webhook key file. A
/// server of an earlier release publishes none.
final class KeyRoster {

  private static final String ID = "key-files";

  private record Digests(@JsonValue Map<String, String> byServer) {}

  private static final RecordTable<Digests> TABLE =
      RecordTable.of(RecordKind.WEBHOOK_LEASE, Digests.class);

  private KeyRoster() {}

  /// Publishes this server's digest, and returns the other servers that have not published it.
  static List<String> exchange(Registry registry, String self, String digest, List<String> others) {
    Map<String, String> roster = TABLE.getOrDefault(registry, ID).byServer();
    if (!digest.equals(roster.get(self))) {
      TABLE.edit(
          registry,
          ID,
          old -> {
            Map<String, String> next = new TreeMap<>(old.byServer());
            next.keySet().retainAll(others);
            next.put(self, digest);
            return new Digests(next);
          });
    }
    return others.stream()
        .filter(name -> !name.equals(self) && !digest.equals(roster.get(name)))
        .toList();
  }
}
