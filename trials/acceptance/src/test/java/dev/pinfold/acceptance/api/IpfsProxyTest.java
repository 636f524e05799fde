package dev.pinfold.acceptance.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.NodeScript;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program for IPFS daemons that is given the proxy in the place of one.
@Tag("daemons")
class IpfsProxyTest {

  @TempDir Path directory;

  @Test
  void aProgramPinsInTheClusterWithoutKnowing() throws Exception {
    try (IpfsHost host = IpfsHost.start("proxied");
        ServerProcess server =
            ServerProcess.start(
                "proxied",
                directory.resolve("data"),
                "--set",
                "ipfs.add-api=" + host.daemon().api(),
                "--set",
                "ipfs-proxy.enabled=true",
                "--set",
                "ipfs-proxy.listen=127.0.0.1:0")) {
      host.join(server);
      new NodeScript(NpmProject.ensure("clients"), "ipfs-client.js")
          .run(server.proxy().base(), server.cluster().base());
    }
  }

  @Test
  void ipfsCommand_ofATenant_usesOnlyItsOwnPins() throws Exception {
    try (Kubo kubo = Kubo.start();
        ServerProcess server =
            ServerProcess.start(
                "tenants",
                directory.resolve("data"),
                "--set=ipfs.add-api=" + kubo.api(),
                "--set=ipfs-proxy.enabled=true",
                "--set=ipfs-proxy.listen=127.0.0.1:0",
                "--set=cluster.credentials={alice: secret, bob: secret, cluster: secret}")) {
      Client ipfs = new Client(kubo, server.proxy().base().getPort());
      String hers = ipfs.run("alice", "her file", "add", "-Q");
      String his = ipfs.run("bob", "his file", "add", "-Q");
      assertEquals(kubo.add("his file".getBytes(UTF_8), "--only-hash"), his);
      assertEquals("his file", ipfs.run("bob", "", "cat", his));
      assertEquals(his + " recursive", ipfs.run("bob", "", "pin", "ls"));
      assertEquals(2, ipfs.run("cluster", "", "pin", "ls").lines().count());
      assertEquals("her file", ipfs.run("cluster", "", "cat", hers));
      assertTrue(kubo.hasBlock(ipfs.run("bob", "a block", "block", "put")));
      for (String command : List.of("cat " + hers, "cat", "refs local", "repo gc", "shutdown")) {
        IOException e =
            assertThrows(IOException.class, () -> ipfs.run("bob", hers, command.split(" ", -1)));
        assertTrue(e.getMessage().contains("cluster.operators"), e.getMessage());
      }
    }
  }

  /// Kubo's command line, connected to the proxy.
  private record Client(Kubo kubo, int port) {

    String run(String user, String input, String... arguments) throws IOException {
      List<String> command = new ArrayList<>(List.of(arguments));
      command.add("--api=/ip4/127.0.0.1/tcp/" + port);
      command.add("--api-auth=basic:" + user + ":secret");
      return new String(kubo.pipe(input.getBytes(UTF_8), command.toArray(String[]::new)), UTF_8)
          .strip();
    }
  }
}
