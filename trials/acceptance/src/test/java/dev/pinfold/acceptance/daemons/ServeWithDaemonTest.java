package dev.pinfold.acceptance.daemons;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.base.tls.Authority;
import dev.pinfold.systems.Hangup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `pinfold serve --ipfs`: the server and an agent in one process.
@Tag("daemons")
class ServeWithDaemonTest {

  @TempDir Path directory;

  private static void assertPins(ServerProcess server, IpfsHost host, String text)
      throws Exception {
    String cid = host.add(text.getBytes(UTF_8));
    Pinset.of(server).pin(cid);
    Pinset.of(server).awaitStatus(host.id(), cid, "pinned");
    assertTrue(host.holds(cid));
  }

  @Test
  void pinsAndUploadsAsTheSamePeerAcrossRestarts() throws Exception {
    try (IpfsHost host = IpfsHost.start("single")) {
      host.daemon().kill();
      try (ServerProcess server =
          ServerProcess.start(
              "single", directory.resolve("data"), "--ipfs", "/unix" + host.daemon().socket())) {
        Await.until("it waits", () -> server.log().contains("waiting for the IPFS daemon"));
        host.daemon().restart();
        assertPins(server, host, "first");
        String uploaded =
            IpfsHost.formTo(server.cluster())
                .send("POST", "/add", IpfsHost.form("uploaded"))
                .expect(200)
                .json()
                .path("cid")
                .asText();
        Pinset.of(server).awaitStatus(host.id(), uploaded, "pinned");

        assertEquals(0, server.stop());
        assertFalse(server.log().contains(" ERROR "), server.log());
        server.restart();
        assertPins(server, host, "second");
        assertEquals(1, server.cluster().get("/peers").expect(200).lines().size());
        Pinset.of(server).unpin(uploaded);
        Await.until("the upload is unpinned", () -> !host.holds(uploaded));
      }
    }
  }

  @Test
  void agentFollowsTheTokenAndCertificateOfTheAdminApi() throws Exception {
    assumeFalse(Hangup.isIgnored(), Hangup.IGNORED);
    writeCredentials("first");
    try (IpfsHost host = IpfsHost.start("single-tls");
        ServerProcess server =
            ServerProcess.start(
                "single-tls",
                directory.resolve("data"),
                "--ipfs=" + host.daemon().api(),
                "--set=admin.token-file=" + directory.resolve("token"),
                "--set=admin.tls.certificate-file=" + directory.resolve("certificate"),
                "--set=admin.tls.key-file=" + directory.resolve("key"))) {
      assertPins(server, host, "before the reload");
      writeCredentials("second");
      server.signal("HUP");
      Await.until("it has reloaded", () -> server.log().contains("configuration reloaded"));
      assertPins(server, host, "after the reload");
    }
  }

  /// Writes a token, and a certificate that a private CA issued for a public name only.
  private void writeCredentials(String token) throws Exception {
    Authority.Pair pair =
        Authority.make(Instant.now()).vouch(List.of("pins.example.org"), Instant.now());
    Files.writeString(directory.resolve("certificate"), pair.certificate());
    Files.writeString(directory.resolve("key"), pair.key());
    Files.writeString(directory.resolve("token"), token.repeat(8));
  }
}
