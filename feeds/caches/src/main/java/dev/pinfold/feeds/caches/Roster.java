package dev.pinfold.feeds.caches;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The servers that share a store and a Redis instance. The roster is kept in the store, so it
/// remains available when Redis is not.
///
/// @param secret the key that signs values in Redis
/// @param servers the expiry time of each server's entry, in Unix milliseconds
record Roster(String secret, Map<String, Long> servers) {
  static final Duration RENEW = Duration.ofSeconds(5);

  private static final Duration COUNTS = Duration.ofSeconds(20);
  private static final String ID = "redis";
  private static final RecordTable<Roster> TABLE = RecordTable.of(RecordKind.ROSTERS, Roster.class);

  static Roster in(Registry registry) {
    return orNew(TABLE.get(registry, ID));
  }

  private static Roster orNew(@Nullable Roster stored) {
    return stored == null
        ? new Roster(UUID.randomUUID() + "" + UUID.randomUUID(), Map.of())
        : stored;
  }

  /// Enters a server or strikes it out, and those whose time is over.
  static Roster sign(Registry registry, String server, boolean stays, long now) {
    return orNew(
        TABLE.update(
            registry,
            ID,
            stored -> {
              Roster before = orNew(stored);
              Map<String, Long> servers = new TreeMap<>(before.servers());
              servers.put(server, stays ? now + COUNTS.toMillis() : 0);
              servers.values().removeIf(until -> until < now);
              return new Roster(before.secret(), servers);
            }));
  }

  /// What the keys of this store begin with.
  String prefix() {
    return "pinfold:"
        + UUID.nameUUIDFromBytes(secret.getBytes(UTF_8)).toString().substring(24)
        + ":";
  }
}
