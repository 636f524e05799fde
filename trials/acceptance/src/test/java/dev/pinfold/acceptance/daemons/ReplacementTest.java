package dev.pinfold.acceptance.daemons;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Replaces a pinned folder with a version that the peer cannot fetch yet.
@Tag("daemons")
class ReplacementTest {

  private static final String SHARED = "a file that both versions contain";

  @TempDir Path directory;

  @Test
  void theOldRootStaysPinnedAcrossARestartUntilTheNewOneIsPinned() throws Exception {
    try (Kubo client = Kubo.start();
        IpfsHost host = IpfsHost.start("replacement-host");
        ServerProcess server =
            ServerProcess.start(
                "replacement", directory.resolve("data"), "--set", "heartbeat=1s")) {
      host.join(server);
      Pinset pinset = Pinset.of(server);
      Http api = server.pinning(server.newOwner("alice"));
      Path site = Files.createDirectory(directory.resolve("site"));
      Files.writeString(site.resolve("shared.txt"), SHARED);
      String old = addFolder(host.daemon(), site);
      String first = request(api, "/pins", old);
      pinset.awaitStatus(host.id(), old, "pinned");

      Files.writeString(site.resolve("news.txt"), "one more file");
      String next = addFolder(client, site);
      request(api, "/pins/" + first, next);
      api.get("/pins/" + first).expect(404);
      assertEquals(0, api.get("/pins?status=pinned").expect(200).json().path("count").asInt());

      server.kill();
      server.restart();
      // The agent has caught up with the restarted server once it has pinned this file.
      String marker = host.add(new byte[] {'m'});
      pinset.pin(marker);
      pinset.awaitStatus(host.id(), marker, "pinned");
      assertEquals("pinned", pinset.status(host.id(), old));
      assertTrue(host.holds(old));

      client.connect(host.daemon());
      pinset.awaitStatus(host.id(), next, "pinned");
      pinset.awaitStatus(host.id(), old, "unpinned");
      assertEquals(Set.of(next, marker), host.held());
      host.daemon().run("repo", "gc");
      assertEquals(SHARED, host.daemon().run("--offline", "cat", next + "/shared.txt"));
    }
  }

  @Test
  void replace_daemonHasIncompletePinOfNewRoot_keepsOldRootUntilRepair() throws Exception {
    try (Kubo client = Kubo.start();
        IpfsHost host = IpfsHost.start("incomplete-host");
        ServerProcess server =
            ServerProcess.start("incomplete", directory.resolve("data"), "--set", "heartbeat=1s")) {
      host.join(server);
      Pinset pinset = Pinset.of(server);
      Http api = server.pinning(server.newOwner("alice"));
      Path site = Files.createDirectory(directory.resolve("site"));
      Files.writeString(site.resolve("page.txt"), "first version");
      String old = addFolder(host.daemon(), site);
      String first = request(api, "/pins", old);
      pinset.awaitStatus(host.id(), old, "pinned");

      Files.writeString(site.resolve("page.txt"), "second version");
      String next = addFolder(host.daemon(), site);
      addFolder(client, site);
      host.pin(next);
      Files.delete(host.blockFile(host.daemon().run("refs", next)));
      request(api, "/pins/" + first, next);

      // A later replacement completes, so the server has had the opportunity to release both roots.
      String marker = host.add(new byte[] {'m'});
      String markerRequest = request(api, "/pins", marker);
      pinset.awaitStatus(host.id(), marker, "pinned");
      request(api, "/pins/" + markerRequest, host.add(new byte[] {'n'}));
      pinset.awaitStatus(host.id(), marker, "unpinned");
      assertTrue(host.holds(old));

      client.connect(host.daemon());
      pinset.awaitStatus(host.id(), old, "unpinned");
      assertEquals("second version", host.daemon().run("--offline", "cat", next + "/page.txt"));
    }
  }

  private static String addFolder(Kubo daemon, Path folder) throws Exception {
    return daemon.run("add", "-rQ", "--pin=false", folder.toString());
  }

  private static String request(Http api, String path, String cid) throws Exception {
    return api.post(path, "{\"cid\":\"" + cid + "\"}")
        .expect(202)
        .json()
        .path("requestid")
        .asText();
  }
}
