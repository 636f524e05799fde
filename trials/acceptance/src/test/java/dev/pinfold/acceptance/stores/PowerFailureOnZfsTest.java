package dev.pinfold.acceptance.stores;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.bed.Commands;
import dev.pinfold.bed.Pool;
import dev.pinfold.bed.SecondHost;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Stops the kernel of the second guest right after a pin was acknowledged there, and reads its
/// pool in the first guest.
@Tag("zfs")
@Tag("two-hosts")
class PowerFailureOnZfsTest {

  /// Both guests mount this directory from the machine. It does not exist outside a guest.
  private static final Path SHARED = Path.of("/run/job");
  private static final Path DEVICE = SHARED.resolve("power-failure.device");
  private static final Path MOUNTPOINT = Path.of("/run/power-failure");
  private static final String POOL = "pinfold-test-power";
  private static final byte[] CONTENT = ZfsHost.content(1);

  @Test
  void acknowledgedPin_guestIsKilled_keepsAllBlocks() throws Exception {
    assumeTrue(Files.exists(SHARED.resolve("ready2")), "only a guest may be powered off");
    // Not closed, because the host is gone afterwards.
    SecondHost victim = SecondHost.withPoolOf(128 * Pool.MB);
    Path classes =
        Files.writeString(
            SHARED.resolve("classes"), "-cp \"" + System.getProperty("java.class.path") + '"');
    Process ssh =
        new ProcessBuilder(
                victim.ssh(
                    "env",
                    "--chdir=" + Path.of("").toAbsolutePath(),
                    "PATH=" + Kubo.program().getParent() + ":" + System.getenv("PATH"),
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "@" + classes,
                    Victim.class.getName()))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String cid;
    try {
      cid = Objects.requireNonNull(ssh.inputReader().readLine(), "the second guest has failed");
      ssh.getOutputStream().close();
      Await.until(
          "the second guest is off",
          () ->
              Commands.attempt(
                          Await.LIMIT,
                          List.of(
                              busybox(),
                              "ping",
                              "-c1",
                              "-W5",
                              victim.address().replace("root@", "")))
                      .status()
                  != 0);
    } finally {
      ssh.destroy();
    }

    Commands.run("zpool", "import", "-f", "-d", DEVICE.toString(), POOL);
    Path repository = MOUNTPOINT.resolve("ipfs");
    Files.deleteIfExists(repository.resolve("api"));
    Path copy = Path.of("/run/copy");
    String path = "IPFS_PATH=" + repository;
    String ipfs = Kubo.program().toString();
    Commands.run("env", path, ipfs, "--offline", "pin", "ls", "--type=recursive", cid);
    Commands.run("env", path, ipfs, "--offline", "get", "--output=" + copy, cid);
    assertArrayEquals(CONTENT, Files.readAllBytes(copy));
  }

  private static String busybox() throws IOException {
    return Path.of("/usr/local/sbin/zfs")
        .toRealPath()
        .resolveSibling("../libexec/busybox")
        .toString();
  }

  /// Runs in the second guest.
  static final class Victim {

    private Victim() {}

    public static void main(String[] arguments) throws Exception {
      Commands.run("truncate", "--size=256M", DEVICE.toString());
      Commands.run("zpool", "create", "-m", MOUNTPOINT.toString(), POOL, DEVICE.toString());
      // The agent also syncs after a heartbeat, and ZFS on a timer. Neither may save the blocks.
      ServerProcess server =
          ServerProcess.start("power-failure", Path.of("/run/data"), "--set=heartbeat=10m");
      ZfsHost host = ZfsHost.start(POOL, MOUNTPOINT, "hot", server);
      Files.writeString(Path.of("/sys/module/zfs/parameters/zfs_txg_timeout"), "3600");
      Commands.run("zpool", "sync", POOL);

      String cid = host.kubo().add(CONTENT);
      Pinset.of(server).pin(cid);
      Pinset.of(server).awaitStatus(host.id(), cid, "pinned");
      host.agent().kill();
      System.out.println(cid);
      // The input ends when the first guest has the CID.
      System.in.transferTo(System.out);
      Commands.run(busybox(), "poweroff", "-f", "-n");
    }
  }
}
