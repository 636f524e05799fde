package dev.pinfold.node.webhooks;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.util.List;

/// The record in which each server of a keyspace publishes the digest of its webhook key file. A
/// server of an earlier release publishes none.
final class KeyRoster {

  private static final String ID = "key-files";

  private KeyRoster() {}

  /// Publishes this server's digest, and returns the other servers that have not published it.
  static List<String> exchange(Registry registry, String self, String digest, List<String> others) {
    ObjectNode roster = RecordJson.readOrEmpty(RecordKind.WEBHOOK_LEASE.get(registry, ID));
    if (!roster.path(self).asText().equals(digest)) {
      RecordKind.WEBHOOK_LEASE.update(
          registry,
          ID,
          old -> RecordJson.write(RecordJson.readOrEmpty(old).retain(others).put(self, digest)));
    }
    return others.stream()
        .filter(name -> !name.equals(self) && !roster.path(name).asText().equals(digest))
        .toList();
  }
}
