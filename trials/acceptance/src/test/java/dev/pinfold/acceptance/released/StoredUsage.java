package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.pins.usage.Usage;
import java.util.Map;
import java.util.TreeMap;

/// Checks that an upgraded store has counted the pins and bytes that a release stored.
final class StoredUsage {

  private static final JsonMapper JSON = new JsonMapper();

  private StoredUsage() {}

  static void check(Served server) throws Exception {
    server.await(() -> get(server, "/v1/usage").path("complete").asBoolean());
    Map<String, Usage> expected = new TreeMap<>();
    for (JsonNode owner : get(server, "/v1/owners").path("owners")) {
      String name = owner.path("name").asText();
      JsonNode requests = get(server, "/v1/pins?limit=1000&owner=" + name).path("pins");
      for (String cid :
          requests.valueStream().map(one -> one.path("cid").asText()).distinct().toList()) {
        long size = get(server, "/v1/pins/" + cid).path("size_bytes").asLong();
        expected.merge(name, new Usage(1, size), Usage::plus);
      }
    }
    assertTrue(expected.values().stream().anyMatch(usage -> usage.bytes() > 0), expected::toString);
    Map<String, Usage> found = new TreeMap<>();
    for (JsonNode owner : get(server, "/v1/usage").path("owners")) {
      Usage usage = new Usage(owner.path("pins").asLong(), owner.path("bytes").asLong());
      if (!usage.equals(Usage.ZERO)) {
        found.put(owner.path("owner").asText(), usage);
      }
    }
    assertEquals(expected, found);
  }

  private static JsonNode get(Served server, String path) throws Exception {
    return JSON.readTree(server.get("admin", path));
  }
}
