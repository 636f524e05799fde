package dev.pinfold.http.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.cluster.KuboFixture;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.pins.service.Peer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `ipfs repo` through the proxy.
class RepoCommandsTest extends KuboFixture {

  @TempDir Path directory;
  private TestProxy proxy;

  @BeforeEach
  void open() {
    proxy = new TestProxy(directory, kubo.api(), true);
  }

  @AfterEach
  void close() {
    proxy.close();
  }

  private void peer(String id, long free, long repo) {
    proxy.cluster.peers.heartbeat(
        new Peer(
            id,
            id,
            "",
            List.of(),
            "",
            free,
            repo,
            Map.of(),
            "",
            proxy.cluster.clock.instant(),
            proxy.cluster.clock.instant()),
        "session");
  }

  private JsonObject stat() {
    return TestProxy.json(proxy.ask("repo/stat"));
  }

  @Test
  void sizesAreTotalsOfAllPeers() {
    assertEquals(10_000_000_000L, stat().required("StorageMax").asLong());
    peer("p1", 100, 20);
    peer("p2", 1_000, 300);
    peer("p3", -1, -1);
    JsonObject stat = stat();
    assertEquals(320, stat.required("RepoSize").asLong());
    assertEquals(1_420, stat.required("StorageMax").asLong());
    assertEquals(kubo.repository().toString(), stat.required("RepoPath").asText());
    peer("p4", Long.MAX_VALUE - 1, 1_000);
    assertEquals(Long.MAX_VALUE, stat().required("StorageMax").asLong());
    assertEquals(400, proxy.ask("repo/stat?size-only=maybe").status());
  }

  @Test
  void garbageIsCollected() throws IOException {
    byte[] content = "garbage".getBytes(UTF_8);
    String garbage = kubo.add(content, "--raw-leaves");
    assertTrue(proxy.told("repo/gc").contains("{\"Key\":{\"/\":\"" + garbage + "\"}}\n"));
    kubo.add(content, "--raw-leaves");
    assertEquals("", proxy.told("repo/gc?silent=true"));
    assertFalse(kubo.hasBlock(garbage));

    killDaemon();
    assertTrue(proxy.failure(500, "repo/gc").startsWith("name: "));
    MemoryTransport told = proxy.ask("repo/gc?stream-errors=true");
    assertTrue(told.body().startsWith("{\"Error\":\"name: "), told::body);
    assertEquals("encountered errors during gc run", told.trailer());
  }
}
