package dev.pinfold.acceptance.gateway;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.LoopbackNamespace;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.base.Sha256;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Unmodified IPFS clients whose only router is Pinfold.
@Tag("daemons")
class GatewayClientsTest {

  @Test
  void kuboAndVerifiedFetchFindAndRetrievePinnedContent(@TempDir Path directory) throws Exception {
    // Nothing can be installed inside the namespace.
    Kubo.program();
    NpmProject.ensure("helia");
    LoopbackNamespace.run(GatewayClientsTest.class, directory);
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    int port = Ports.free();
    String url = "https://127.0.0.1:" + port;
    Path tls = directory.resolve("tls/gateway");
    PinfoldCommand.run(
            "cluster", "certify", "--to", directory + "/tls", "gateway=127.0.0.1:" + port)
        .orFail();
    byte[] content = new byte[1 << 20];
    new Random(1).nextBytes(content);

    try (ServedDaemon served =
        ServedDaemon.start(
            "gateway-clients",
            directory,
            port,
            "gateway.mode=open",
            "gateway.routing=true",
            "gateway.tls.certificate-file=" + tls + "/tls.crt",
            "gateway.tls.key-file=" + tls + "/tls.key")) {
      String root = served.publish("alice", content);
      try (Kubo overHttp = client(url, tls, served.kubo(), true)) {
        assertArrayEquals(
            content, overHttp.pipe(new byte[0], "--timeout=2m", "cat", root + "/file"));
        assertEquals("", served.kubo().run("swarm", "peers"));
      }
      try (Kubo overBitswap = client(url, tls, served.kubo(), false)) {
        String inner = served.kubo().add(content, "--only-hash");
        assertArrayEquals(content, overBitswap.pipe(new byte[0], "--timeout=2m", "cat", inner));
      }

      ProcessBuilder helia =
          new ProcessBuilder(
                  "node",
                  "verified-fetch.mjs",
                  url,
                  root,
                  "file",
                  HexFormat.of().formatHex(Sha256.of(content)))
              .directory(NpmProject.ensure("helia").directory().toFile());
      helia.environment().put("NODE_EXTRA_CA_CERTS", tls + "/ca.crt");
      Programs.Ended ended = Programs.run(helia).orFail();
      assertTrue(ended.output().contains("\"done\":2"), ended::toString);
    }
  }

  /// Starts a daemon that retrieves either over HTTP or over Bitswap.
  private static Kubo client(String router, Path tls, Kubo holder, boolean http)
      throws IOException {
    Kubo client = Kubo.start();
    Files.copy(tls.resolve("ca.crt"), client.trustFile());
    client.run(
        "config",
        "--json",
        "Routing",
        "{\"Type\":\"delegated\",\"DelegatedRouters\":[\"" + router + "\"]}");
    client.run("config", "--json", "Provide.Enabled", "false");
    client.run("config", "--json", "HTTPRetrieval.Enabled", String.valueOf(http));
    if (http) {
      client.run("config", "--json", "Routing.IgnoreProviders", "[\"" + holder.id() + "\"]");
    }
    client.restart();
    return client;
  }
}
