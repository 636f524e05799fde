package dev.pinfold.acceptance.feeds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import dev.pinfold.systems.SystemProcess;
import dev.pinfold.systems.Systems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real Varnish in front of the Pinning Service API, configured as the manual has it.
@Tag("feeds")
class HttpCacheTest {
  @TempDir Path directory;

  private interface Visit {
    void of(ServerProcess server, Http proxy) throws Exception;
  }

  private void behindVarnish(String time, boolean purges, Visit visit) throws Exception {
    int port = Ports.free();
    try (SystemProcess varnish =
            Systems.varnish(
                Files.readString(Path.of("../../etc/varnish.vcl")).replace("9097", "" + port));
        ServerProcess server =
            ServerProcess.start(
                "http-cache",
                directory.resolve("data"),
                List.of(),
                List.of("127.0.0.1:0", "127.0.0.1:" + port, "127.0.0.1:0"),
                List.of(
                    "--set=http-cache.shared-for=" + time,
                    "--set=http-cache.purge-url=" + varnish.url("http", "/purge"),
                    "--set=http-cache.purge-secret-file="
                        + Files.writeString(
                            directory.resolve("key"), purges ? "CHOOSE-A-KEY" : "wrong")))) {
      visit.of(server, Http.at(varnish.url("http", "")));
    }
  }

  private static String pin(Http owner, String name) throws Exception {
    return "/pins/"
        + owner
            .post("/pins", "{\"cid\": \"" + Cids.of(name) + "\"}")
            .expect(202)
            .json()
            .path("requestid")
            .asText();
  }

  private static boolean isHit(Http.Answer answer) {
    return answer.header("X-Varnish").contains(" ");
  }

  @Test
  void answersByItselfKeepsOwnersApartAndIsPurged() throws Exception {
    behindVarnish(
        "1h",
        true,
        (server, proxy) -> {
          Http alice = proxy.withToken(server.newOwner("alice"));
          Http bob = proxy.withToken(server.newOwner("bob"));
          String list = "/pins?status=queued";
          String hers = pin(alice, "hers");
          int hits = 0;
          for (int i = 0; i < 100; i++) {
            hits += isHit(alice.get(i % 2 == 0 ? hers : list).expect(200)) ? 1 : 0;
            bob.get(hers).expect(404);
            proxy.get(list).expect(401);
            assertEquals(0, bob.get(list).json().path("count").asInt());
          }
          assertTrue(hits >= 90, hits + " of 100");
          System.out.println(hits + " of 100 reads were answered by the proxy");
          alice.delete(hers).expect(202);
          Await.until("the pin is purged", () -> alice.get(hers).status() == 404);
          Await.until(
              "the list is purged", () -> alice.get(list).json().path("count").asInt() == 0);
          assertTrue(isHit(bob.get(list)));
          server
              .admin()
              .delete(
                  "/v1/tokens/"
                      + server.admin().get("/v1/owners/bob/tokens").json().findPath("id").asText());
          Await.until("the token is purged", () -> bob.get(list).status() == 401);
        });
  }

  @Test
  void withoutPurgesItIsRightAfterItsTime() throws Exception {
    behindVarnish(
        "2s",
        false,
        (server, proxy) -> {
          Http alice = proxy.withToken(server.newOwner("alice"));
          String hers = pin(alice, "hers");
          Await.until("it is kept", () -> isHit(alice.get(hers)));
          alice.delete(hers).expect(202);
          Thread.sleep(2_000);
          alice.get(hers).expect(404);
          assertTrue(server.log().contains("cannot purge the HTTP cache"));
        });
  }
}
