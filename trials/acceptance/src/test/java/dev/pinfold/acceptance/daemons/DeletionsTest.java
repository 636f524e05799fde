package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The operator's commands that delete pins and blocks on a daemon.
@Tag("daemons")
class DeletionsTest {
  @TempDir Path directory;

  @Test
  void operatorRemovesAnotherPinAndCollectsItAfterAPause() throws Exception {
    try (IpfsHost host = IpfsHost.start("other-pins");
        ServerProcess server = ServerProcess.start("other-pins", directory.resolve("data"))) {
      host.join(server);
      String wanted = host.add("wanted".getBytes(UTF_8));
      String manual = host.add("manual".getBytes(UTF_8));
      server.cluster().post("/pins/" + wanted).expect(200);
      host.daemon().run("pin", "add", "--recursive=false", manual);
      Await.until("the pin", () -> host.holds(wanted));

      String listed = cli(server, "peer", "other-pins", host.id()).orFail().output();
      assertTrue(listed.contains(manual) && listed.contains("direct"), listed);
      assertFalse(listed.contains(wanted), listed);
      cli(server, "peer", "other-pins", host.id(), "--remove", manual, wanted).expect(1);
      assertEquals(List.of(wanted), host.daemon().pins());
      assertFalse(host.daemon().isPinned(manual));

      cli(server, "peer", "gc", "--pause").orFail();
      assertTrue(cli(server, "peer", "gc", host.id()).errors().contains("paused"));
      assertTrue(server.cluster().post("/ipfs/gc").expect(200).body().contains("paused"));
      assertTrue(host.daemon().hasBlock(manual));

      cli(server, "peer", "gc", "--resume").orFail();
      host.unpin(wanted);
      server.cluster().post("/ipfs/gc").expect(200);
      assertFalse(host.daemon().hasBlock(manual));
      assertTrue(host.daemon().hasBlock(wanted));
      assertTrue(host.holds(wanted));
    }
  }

  @Test
  void purgeSucceedsOnlyWhenNoDaemonHasTheBlocks() throws Exception {
    try (IpfsHost host = IpfsHost.start("purge-peer");
        IpfsHost receiver = IpfsHost.start("purge-receiver")) {
      byte[] content = "x".repeat(300_000).getBytes(UTF_8);
      String denied = host.add(content);
      receiver.add(content);
      List<String> leaves = host.daemon().run("refs", denied).lines().toList();
      host.daemon().run("pin", "add", denied);
      receiver.daemon().run("pin", "add", denied);
      Path list = Files.writeString(directory.resolve("test.deny"), "/ipfs/" + denied + "\n");
      try (ServerProcess server =
          ServerProcess.start(
              "purge",
              directory.resolve("data"),
              "--set",
              "denylist.files=" + list,
              "--set",
              "ipfs.add-api=" + receiver.daemon().api())) {
        host.join(server);
        Await.until("the denied pin is removed", host::held, Set.of()::equals);

        host.daemon().kill();
        String errors = cli(server, "denylist", "purge", "--yes").expect(1).errors();
        assertTrue(errors.contains(host.id() + " may still have denied blocks"), errors);

        host.daemon().restart();
        cli(server, "denylist", "purge", "--yes").orFail();
        for (String block : Stream.concat(Stream.of(denied), leaves.stream()).toList()) {
          assertFalse(host.daemon().hasBlock(block));
          assertFalse(receiver.daemon().hasBlock(block));
        }
      }
    }
  }

  private static Programs.Ended cli(ServerProcess server, String... arguments) throws Exception {
    return PinfoldCommand.run(
        Stream.concat(Stream.of(arguments), Stream.of("--admin", server.admin().base().toString()))
            .toArray(String[]::new));
  }
}
