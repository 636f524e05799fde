package dev.pinfold.acceptance.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.model.Cid;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real Varnish in front of the gateway, with the configuration from the manual.
@Tag("feeds")
class GatewayPurgeTest {

  @Test
  void unpinRestrictionAndTakedownEachPurgeTheCache(@TempDir Path directory) throws Exception {
    int port = Ports.free();
    Path denylist = Files.writeString(directory.resolve("local.deny"), "");
    try (SystemProcess varnish =
            Systems.varnish(
                Files.readString(Path.of("../../etc/varnish-gateway.vcl"))
                    .replace("8081", "" + port));
        ServedDaemon served =
            ServedDaemon.start(
                "gateway-purge",
                directory,
                port,
                "denylist.files=" + denylist,
                "http-cache.gateway-purge-url=" + varnish.url("http", "/purge"),
                "http-cache.purge-secret-file="
                    + Files.writeString(directory.resolve("key"), "CHOOSE-A-KEY"))) {
      Http cache = Http.at(varnish.url("http", ""));
      String kept = "/ipfs/" + served.publish("bob", "kept".getBytes(UTF_8)) + "/file";
      String restricted = "/ipfs/" + served.publish("alice", "private".getBytes(UTF_8)) + "/file";

      // From here on, only the purge under test can remove a response.
      awaitStartupPurges(varnish);
      String entry = awaitHit(cache, kept);
      assertUnpinPurges(served, cache);

      awaitHit(cache, restricted);
      served.restrict("alice");
      awaitPurged(served, cache, restricted, 401);
      String token =
          served
              .server()
              .admin()
              .post("/v1/owners/alice/tokens", "{}")
              .json()
              .path("token")
              .asText();
      assertEquals("private", cache.withToken(token).get(restricted).expect(200).body());
      cache.get(restricted).expect(401);
      assertEquals(entry, awaitHit(cache, kept), "unrelated content was purged");

      String raw = "application/vnd.ipld.raw";
      assertEquals(raw, cache.with("Accept", raw).get(kept).header("Content-Type"));
      Files.writeString(denylist, "/ipfs/" + served.kubo().add("kept".getBytes(UTF_8)) + "\n");
      awaitPurged(served, cache, kept, 410);
      Files.writeString(denylist, "# end\n");
      awaitHit(cache, kept);
    }
  }

  /// Waits for the purge of everything at startup, and for its repetition.
  private static void awaitStartupPurges(SystemProcess varnish) throws Exception {
    ProcessBuilder purges =
        new ProcessBuilder(
            "varnishstat", "-n", varnish.data().toString(), "-1", "-f", "MAIN.s_synth");
    Await.until(
        "two purges",
        () -> Programs.run(purges).orFail().output(),
        line -> Integer.parseInt(line.split(" +", -1)[1]) >= 2);
  }

  /// Pins a CID of version 0, and reads it as version 1.
  private static void assertUnpinPurges(ServedDaemon served, Http cache) throws Exception {
    Pinset pinset = Pinset.of(served.server());
    String cid = served.kubo().add("unpinned".getBytes(UTF_8));
    String path = "/ipfs/" + Cid.v1(Cid.DAG_PB, Cid.parse(cid).multihash());
    cache.get(path).expect(404);
    pinset.pin(cid);
    awaitHit(cache, path);
    pinset.unpin(cid);
    awaitPurged(served, cache, path, 404);
  }

  /// Reads without a pause, so that a server with an outdated lookup refills the cache.
  private static void awaitPurged(ServedDaemon served, Http cache, String path, int status)
      throws Exception {
    Await.until(
        path + " is purged",
        () -> List.of(served.gateway().get(path).status(), cache.get(path).status()),
        List.of(status, status)::equals);
  }

  /// Returns the ID of the request that filled the cache.
  private static String awaitHit(Http cache, String path) throws Exception {
    String ids =
        Await.until(
                path + " is cached",
                () -> cache.get(path),
                answer -> answer.status() == 200 && answer.header("X-Varnish").contains(" "))
            .header("X-Varnish");
    return ids.substring(ids.indexOf(' '));
  }
}
