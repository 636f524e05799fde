package dev.pinfold.acceptance.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Machines;
import dev.pinfold.acceptance.fixtures.MemberClients;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.agent.InstantPeer;
import dev.pinfold.agent.protocol.HttpCoordinator;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What else befalls the machine of a leader.
@Tag("members")
@Tag("soak")
@Tag("alone")
class MemberTroubleTest {

  @TempDir Path directory;

  private static void lead(Machines machines, int member) throws Exception {
    machines.awaitWhole();
    machines.server(member).admin().post("/v1/cluster/transfer?to=m" + member).expect(200);
  }

  private static void awaitOut(Machines machines, String why) throws Exception {
    Await.until(
        "the others tell why",
        () -> machines.status(1).at("/alerts/member").asText(),
        alert -> alert.contains("m0 is out") && alert.contains(why));
  }

  private static void assertShown(String metrics) throws IOException {
    assertTrue(metrics.contains("pinfold_member_up{member=\"m0\"} 0"), metrics);
    String dashboard = Files.readString(Path.of("../../etc/grafana/pinfold-cluster.json"));
    Pattern.compile("pinfold_\\w+")
        .matcher(dashboard)
        .results()
        .forEach(name -> assertTrue(metrics.contains("\n" + name.group()), name.group()));
  }

  private static String fill(Path file, Machines machines) throws Exception {
    try (OutputStream out =
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      assertThrows(
          IOException.class,
          () -> {
            while (true) {
              out.write(new byte[1 << 16]);
            }
          });
    }
    return machines.status(1).at("/alerts/member").asText();
  }

  @Test
  void aDiskThatIsFullOrFailsHarmsNoAnswerNotEvenItsOwn() throws Exception {
    try (Machines machines = new Machines(directory)) {
      Path disk = Files.createDirectory(machines.data(0));
      Programs.run(
              new ProcessBuilder(
                  "mount", "-t", "tmpfs", "-o", "size=200m", "member", disk.toString()))
          .orFail();
      try {
        machines.start("member-disk", "memory.write-buffer=8MiB", "replicated.log-max=2MiB");
        try (MemberClients clients = new MemberClients(machines)) {
          lead(machines, 0);
          // A database that is closed gives back room that it had reserved.
          Await.until(
              "it stays out",
              () -> fill(disk.resolve("other"), machines),
              alert -> alert.contains("disk is full"));
          machines.server(0).admin().get("/health/ready").expect(503);
          assertShown(machines.server(1).admin().get("/metrics").body());
          clients.pin(0);
          Files.delete(disk.resolve("other"));

          lead(machines, 0);
          machines.server(0).limitFiles("1");
          awaitOut(machines, "File too large");
          clients.pin(0);
          machines.server(0).limitFiles("unlimited");
          machines.awaitWhole();
          clients.finish();
        }
        machines.compare();
      } finally {
        Programs.run(new ProcessBuilder("umount", "--lazy", disk.toString())).orFail();
      }
    }
  }

  @Test
  void aLeaderWhoseDiskHangsGivesWay() throws Exception {
    try (Machines machines = new Machines(directory)) {
      assumeTrue(
          shell("truncate -s 2G image; mkfs.ext4 -q image; mkdir m0; mount -o loop image m0")
                  .status()
              == 0,
          "no loop device");
      try {
        machines.start("member-hang");
        try (MemberClients clients = new MemberClients(machines)) {
          lead(machines, 0);
          clients.toggleTrouble(0);
          shell("fsfreeze --freeze m0").orFail();
          try {
            clients.pin(1);
          } finally {
            shell("fsfreeze --unfreeze m0").orFail();
          }
          machines.awaitWhole();
          clients.finish();
        }
        machines.compare();
      } finally {
        shell("umount --lazy m0").orFail();
      }
    }
  }

  private Programs.Ended shell(String script) throws Exception {
    return Programs.run(new ProcessBuilder("sh", "-ec", script).directory(directory.toFile()));
  }

  @Test
  void allAreRestartedInTurnAndThenKilledAtOnce() throws Exception {
    try (Machines machines = new Machines(directory)) {
      machines.start("member-restarts");
      try (MemberClients clients = new MemberClients(machines)) {
        for (int i = 0; i < Machines.COUNT; i++) {
          clients.toggleTrouble(i);
          assertEquals(0, machines.server(i).stop());
          machines.server(i).restart();
          machines.awaitWhole();
          clients.toggleTrouble(i);
        }
        IntStream.range(0, Machines.COUNT).forEach(clients::toggleTrouble);
        for (int i = 0; i < Machines.COUNT; i++) {
          machines.server(i).kill();
        }
        for (int i = Machines.COUNT - 1; i >= 0; i--) {
          machines.server(i).restart();
        }
        machines.awaitWhole();
        clients.finish();
      }
      machines.compare();
    }
  }

  @Test
  void agentsAndTheBackupGoOnWithTheOthers() throws Exception {
    Path archive = directory.resolve("archive");
    try (Machines machines = new Machines(directory)) {
      machines.start(
          "member-backup", "backup.to=" + archive, "backup.lease=3s", "backup.verify-every=0s");
      lead(machines, 0);
      List<URI> all =
          IntStream.range(0, Machines.COUNT)
              .mapToObj(i -> machines.server(i).admin().base())
              .toList();
      try (HttpCoordinator servers = new HttpCoordinator(all, null, Duration.ofHours(1), null);
          InstantPeer _ =
              InstantPeer.start(
                  "peer", "peer", servers, InstantPeer.Behaviour.PROMPT, new SecureRandom())) {
        ServerProcess other = machines.server(1);
        pinAndVerify(other, "before");
        JsonNode base = other.admin().get("/v1/backup").json().at("/backup/base");
        machines.server(0).pause();
        pinAndVerify(other, "after");
        assertEquals(
            base,
            other.admin().get("/v1/backup").json().at("/backup/base"),
            "the archive has no gap");
      }
    }
    Path restored = directory.resolve("restored");
    PinfoldCommand.run("restore", "--from", archive.toString(), "--data", restored.toString())
        .orFail();
    try (ServerProcess alone = ServerProcess.start("member-restored", restored)) {
      assertEquals(2, alone.cluster().get("/allocations").lines().size());
    }
  }

  private static void pinAndVerify(ServerProcess server, String words) throws Exception {
    String path = "/pins/" + Cids.of(words);
    server.cluster().post(path).expect(200);
    Await.until(
        "it is pinned",
        () -> server.cluster().get(path).body(),
        said -> said.contains("\"pinned\""));
    Await.until(
        "it archives",
        () -> server.admin().get("/v1/backup").json().path("backup"),
        said -> said.has("base") && said.path("alerts").isEmpty());
    PinfoldCommand.run("backup", "verify", "--server", server.admin().base().toString()).orFail();
  }
}
