package dev.pinfold.acceptance.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Opens pin stores that release 1.0.0 had upgraded, and to which an earlier release then wrote.
/// That release added one pin and removed another, so only the bytes have changed.
@Tag("backups")
class RolledBackPinsTest {
  private static final String LOG = "pin-rollback";

  /// Enables the search index and the usage counters per class.
  private static final String[] DERIVED = {
    "--set", "search.index=always", "--set", "classes={any: {}}"
  };

  @TempDir Path data;

  /// The sizes of the pins that the earlier release has reported.
  private final SequencedMap<String, Long> ledger = new LinkedHashMap<>();

  @ParameterizedTest
  @ValueSource(strings = {"e2df7b64", "a89aa045"})
  void upgrade_afterARollback_matchesTheLedger(String release) throws Exception {
    Frozen frozen = Frozen.unpack(release, "rollback", data);
    for (String line : frozen.lines("sizes.txt")) {
      ledger.put(line.split(" ", 2)[0], Long.valueOf(line.split(" ", 2)[1]));
    }
    try (ServerProcess upgraded = ServerProcess.start(LOG, frozen.file("data"), DERIVED)) {
      upgraded
          .admin()
          .send(
              "PUT",
              "/v1/peers/a",
              "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":true}}")
          .expect(200);
      check(upgraded);
      // Release 1.0.0 created this limited token, which the earlier releases reject.
      upgraded.pinning(frozen.lines("token.txt").getFirst()).get("/pins").expect(200);
    }
    PinfoldCommand.run("db", "check", "--db=" + frozen.file("data/pins")).orFail();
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
