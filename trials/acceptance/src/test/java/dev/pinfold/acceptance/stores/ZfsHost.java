package dev.pinfold.acceptance.stores;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.PinfoldCommand;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

/// A Kubo daemon on the datasets of `pinfold zfs ipfs`, and its agent, which runs as `nobody`.
record ZfsHost(Kubo kubo, AgentProcess agent, ServerProcess server) implements AutoCloseable {

  /// The capability only lets the JVM read a class path in a private home directory.
  private static final List<String> AS_NOBODY =
      List.of(
          "setpriv",
          "--reuid=65534",
          "--regid=65534",
          "--clear-groups",
          "--inh-caps=+dac_read_search",
          "--ambient-caps=+dac_read_search");

  static ZfsHost start(String pool, Path mountpoint, String tier, ServerProcess server)
      throws Exception {
    String dataset = pool + "/ipfs";
    PinfoldCommand.run("zfs", "ipfs", dataset, "--tier", tier, "--yes").expect(0);
    Kubo kubo = Kubo.startIn(mountpoint.resolve("ipfs"));
    ZfsHost host =
        new ZfsHost(
            kubo,
            AgentProcess.start(
                AS_NOBODY,
                "zfs-" + tier,
                server.admin().base(),
                kubo.api(),
                "--probe-millis=1000",
                "--dataset=" + dataset,
                "--tier=" + tier),
            server);
    host.awaitOnline();
    return host;
  }

  static byte[] content(int seed) {
    byte[] content = new byte[600_000];
    new SplittableRandom(seed).nextBytes(content);
    return content;
  }

  String id() {
    return kubo.id();
  }

  JsonNode peer() throws Exception {
    return server.admin().get("/v1/peers/" + id()).json();
  }

  JsonNode awaitPool(String health) throws Exception {
    return Await.until(
        "the pool is " + health,
        this::peer,
        peer -> peer.at("/pool/health").asText().equals(health));
  }

  void awaitOnline() throws Exception {
    awaitPool("online");
    Await.until(
        "the peer is confirmed",
        this::peer,
        peer -> peer.path("confirmed").asBoolean() && peer.at("/ipfs/free_bytes").asLong() > 0);
  }

  byte[] read(String cid) throws IOException {
    return kubo.pipe(new byte[0], "cat", "--offline", cid);
  }

  @Override
  public void close() throws IOException {
    agent.close();
    kubo.close();
  }
}
