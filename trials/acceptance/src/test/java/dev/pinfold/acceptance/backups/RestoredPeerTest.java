package dev.pinfold.acceptance.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Backup;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server goes back in time under an agent that runs on, beside a real IPFS daemon.
@Tag("backups")
class RestoredPeerTest {

  @TempDir Path directory;

  @Test
  void theDaemonGetsBackWhatItLacksAndLosesNothingUntilTheOperatorSaysSo() throws Exception {
    String archive = directory.resolve("archive").toString();
    try (IpfsHost host = IpfsHost.start("restored-host");
        ServerProcess server =
            ServerProcess.start(
                "restored-peer",
                directory.resolve("data"),
                "--set=backup.to=" + archive,
                "--set=backup.lease=3s",
                "--set=heartbeat=2s")) {
      Backup backup = new Backup(server);
      Pinset pinset = Pinset.of(server);
      backup.awaitComplete();
      host.join(server);
      String deleted = pin(host, pinset, "deleted by mistake");
      String leaving = pin(host, pinset, "unpinned after the restore");
      Instant before = Instant.now();
      String later = pin(host, pinset, "unknown to the backup");
      pinset.unpin(deleted);
      pinset.awaitSettled();
      assertEquals(Set.of(leaving, later), host.held());
      backup.awaitComplete();

      backup.loseMachine();
      PinfoldCommand.run(
              "restore", "--from", archive, "--to", before.toString(), server.data().toString())
          .orFail();
      server.restart();
      pinset.unpin(leaving);
      Await.until("what was deleted is pinned again", () -> host.holds(deleted));
      server.stop();
      server.restart();
      String newest = pin(host, pinset, "work that came behind the unpin");
      assertEquals(Set.of(deleted, leaving, later, newest), host.held());
      assertTrue(server.admin().get("/metrics").body().contains("pinfold_unpins_held 1"));

      backup.run("release-unpins").orFail();
      pinset.awaitSettled();
      assertEquals(Set.of(deleted, later, newest), host.held());
    }
  }

  private static String pin(IpfsHost host, Pinset pinset, String content) throws Exception {
    String cid = host.add(content.getBytes(UTF_8));
    pinset.pin(cid);
    pinset.awaitStatus(host.id(), cid, "pinned");
    return cid;
  }
}
