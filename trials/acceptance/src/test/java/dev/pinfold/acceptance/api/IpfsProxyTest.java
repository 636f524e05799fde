package dev.pinfold.acceptance.api;

import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.NodeScript;
import dev.pinfold.acceptance.fixtures.NpmProject;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import java.nio.file.Path;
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
}
