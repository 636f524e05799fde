package dev.pinfold.acceptance.kills;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Cids;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A server whose database could not write goes on by itself once it can.
@Tag("kills")
class FailedWriteTest {

  @TempDir Path directory;

  @Test
  void writesGoOnOnceTheyCan() throws Exception {
    try (ServerProcess server =
        ServerProcess.start("failed-write", directory.resolve("data"), "--instant-peers", "1")) {

      // A limit on the size of files is a full disk that needs no privileges.
      server.limitFiles("100000");
      int pins = 0;
      while (pin(server, pins).status() == 200) {
        pins++;
      }
      assertEquals(pins, server.cluster().get("/allocations").expect(200).lines().size());
      server.limitFiles("unlimited");
      int refused = pins;
      Await.until("a write succeeds", () -> isPinned(server, refused));
      assertEquals(pins + 1, server.cluster().get("/allocations").expect(200).lines().size());
    }
  }

  private static boolean isPinned(ServerProcess server, int number) throws Exception {
    try {
      return pin(server, number).status() == 200;
    } catch (IOException e) {
      // It listens to nobody while it opens its database again.
      return false;
    }
  }

  private static Http.Answer pin(ServerProcess server, int number) throws Exception {
    String name = "name-" + "x".repeat(900);
    return server
        .cluster()
        .post("/pins/" + Cids.of("failed write " + number) + "?name=" + name, "");
  }
}
