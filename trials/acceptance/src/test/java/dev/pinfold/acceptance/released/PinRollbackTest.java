package dev.pinfold.acceptance.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ReleasedBuild;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.io.InputStream;
import java.net.URLConnection;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Upgrades the pin store of each release, rolls it back, writes, and upgrades again.
@Tag("backups")
class PinRollbackTest {
  private static final String LOG = "pin-rollback";

  /// Enables the search index and the usage counters per class.
  private static final String[] DERIVED = {
    "--set", "search.index=always", "--set", "classes={any: {}}"
  };

  @TempDir Path data;

  /// The sizes of the pins that the servers have acknowledged.
  private final SequencedMap<String, Long> ledger = new LinkedHashMap<>();

  private int created;

  @ParameterizedTest
  @EnumSource
  void upgrade_afterARollback_matchesTheLedger(ReleasedBuild release) throws Exception {
    try (ServerProcess first = ServerProcess.start(release, LOG, data)) {
      pin(first);
      pin(first);
    }
    String unlimited;
    String limited;
    try (ServerProcess upgraded = ServerProcess.start(LOG, data, DERIVED)) {
      unlimited = token(upgraded, "{}");
      limited = token(upgraded, "{\"networks\":[\"127.0.0.1\"]}");
      upgraded.admin().send("PATCH", "/v1/owners/cluster", "{\"class\":\"any\"}").expect(200);
      pin(upgraded);
      check(upgraded);
    }
    if (release == ReleasedBuild.R_5E3DCFE) {
      AssertionError rejected =
          assertThrows(AssertionError.class, () -> ServerProcess.start(release, LOG, data).close());
      assertTrue(rejected.getMessage().contains("format_newer"), rejected::getMessage);
    } else {
      String[] options = release.isBeforeVersion1() ? new String[0] : DERIVED;
      try (ServerProcess rolledBack = ServerProcess.start(release, LOG, data, options)) {
        assertEquals(ledger.keySet(), Pinset.of(rolledBack).cids());
        rolledBack.pinning(unlimited).get("/pins").expect(200);
        rolledBack.pinning(limited).get("/pins").expect(release.isBeforeVersion1() ? 401 : 200);
        JsonNode events =
            rolledBack.admin().get("/v1/pins/" + ledger.lastEntry().getKey() + "/events").json();
        assertEquals(List.of("", "", ""), events.findValuesAsText("details"));
        // The numbers of requests and replicas stay the same, and only the bytes change.
        pin(rolledBack);
        String oldest = ledger.pollFirstEntry().getKey();
        Pinset.of(rolledBack).unpin(oldest);
        acknowledge(rolledBack, oldest, "unpinned", 0);
      }
    }
    try (ServerProcess upgraded = ServerProcess.start(LOG, data, DERIVED)) {
      check(upgraded);
      upgraded.pinning(limited).get("/pins").expect(200);
    }
    PinfoldCommand.run("db", "check", "--db=" + data.resolve("pins")).orFail();
  }

  private static String token(ServerProcess server, String body) throws Exception {
    return server
        .admin()
        .post("/v1/owners/cluster/tokens", body)
        .expect(201)
        .json()
        .path("token")
        .asText();
  }

  private void pin(ServerProcess server) throws Exception {
    server
        .admin()
        .send(
            "PUT", "/v1/peers/a", "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":true}}")
        .expect(200);
    String cid = Cids.of("rollback " + created);
    long size = 100L << created++;
    Pinset.of(server).pin(cid, "name", "file " + size);
    acknowledge(server, cid, "pinned", size);
    ledger.put(cid, size);
  }

  private static void acknowledge(ServerProcess server, String cid, String state, long size)
      throws Exception {
    long epoch =
        server.admin().get("/v1/pins/" + cid).expect(200).json().at("/placements/a/epoch").asLong();
    // The first release ends this response with a trailer, which HttpClient cannot read.
    URLConnection call = server.admin().base().resolve("/v1/peers/a/acks").toURL().openConnection();
    call.setDoOutput(true);
    call.setRequestProperty("Content-Type", "application/x-ndjson");
    call.getOutputStream()
        .write(
            "{\"cid\":\"%s\",\"epoch\":%d,\"state\":\"%s\",\"size_bytes\":%d}"
                .formatted(cid, epoch, state, size)
                .getBytes(UTF_8));
    try (InputStream in = call.getInputStream()) {
      String response = new String(in.readAllBytes(), UTF_8);
      assertTrue(response.contains("accepted"), response);
    }
  }

  private void check(ServerProcess server) throws Exception {
    assertEquals(ledger.keySet(), Pinset.of(server).cids());
    JsonNode counts = server.admin().get("/v1/statistics?owner=cluster").expect(200).json();
    assertEquals(ledger.size(), counts.at("/requests/pinned").asInt(), counts::toString);
    assertEquals(ledger.size(), counts.at("/placements/pinned").asInt(), counts::toString);
    JsonNode usage =
        Await.until(
            "the usage is counted",
            () -> server.admin().get("/v1/usage").json(),
            all -> all.path("complete").asBoolean());
    long bytes = ledger.values().stream().mapToLong(Long::longValue).sum();
    assertEquals(bytes, usage.at("/owners/0/bytes").asLong(), usage::toString);
    Await.until(
        "the search index has exactly the ledger's pins",
        () -> server.admin().get("/v1/search?q=file").json(),
        found -> Set.copyOf(found.findValuesAsText("cid")).equals(ledger.keySet()));
    Await.until(
        "the class has " + bytes + " bytes",
        () -> server.admin().get("/v1/usage").json().at("/owners/0/classes/0"),
        row -> row.path("class").asText().equals("any") && row.path("bytes").asLong() == bytes);
    Await.until(
        "the peer has " + bytes + " bytes",
        () -> server.admin().get("/v1/peers").json(),
        peers -> peers.findPath("allocated_bytes").asLong() == bytes);
  }
}
