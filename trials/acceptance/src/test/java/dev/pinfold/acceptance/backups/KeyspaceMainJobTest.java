package dev.pinfold.acceptance.backups;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.IpfsHost;
import dev.pinfold.acceptance.fixtures.OnCql;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Ports;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The main job on a keyspace: two servers, three Kubo daemons, uploads, the gateway, a drain and
/// the content backup. Both servers send their uploads to the same daemon.
@Tag("backups")
@Tag("scylladb")
class KeyspaceMainJobTest {
  private static final int FILES = 24;

  @TempDir Path directory;

  /// The content of each acknowledged upload, by CID.
  private final Map<String, String> files = new TreeMap<>();

  @Test
  void uploads_throughTwoServers_areReplicatedServedDrainedAndBackedUp() throws Exception {
    try (ContentSite site =
            new ContentSite(
                "main-cql",
                directory,
                "backup.content.to: cars",
                "replication.min: 2",
                "replication.max: 2");
        IpfsHost receiver = IpfsHost.startWithGateway("main-cql-receiver")) {
      List<ServerProcess> servers = new ArrayList<>();
      List<Http> gateways = new ArrayList<>();
      for (String name : List.of("a", "b")) {
        String gateway = "127.0.0.1:" + Ports.free();
        gateways.add(Http.at(URI.create("http://" + gateway)));
        servers.add(
            site.serve(
                name,
                OnCql.options(
                    0,
                    "main_" + ProcessHandle.current().pid(),
                    "--store=cql",
                    "--set=gateway.listen=" + gateway,
                    "--set=ipfs.add-api=" + receiver.daemon().api())));
      }
      ServerProcess first = servers.getFirst();
      receiver.join(first, "--token-file=" + directory.resolve("admin.token"));
      IpfsHost drained = site.addHost(servers.getLast());
      List<IpfsHost> hosts = List.of(receiver, drained, site.addHost(first));

      for (int i = 0; i < FILES; i++) {
        upload(servers.get(i % 2), (i + " ").repeat(i % 4 == 0 ? 300_000 : 10));
      }
      awaitOnlyReplicas(first, hosts);
      assertServed(gateways);

      assertFalse(drained.held().isEmpty());
      site.shell(servers.getLast(), "pinfold peer drain --wait " + drained.id()).orFail();
      for (String cid : files.keySet()) {
        ContentSite.awaitState(first, cid, "stored");
      }
      awaitOnlyReplicas(first, hosts);
      assertEquals(Set.of(), drained.held());
      assertServed(gateways);
    }
  }

  private void upload(ServerProcess server, String content) throws Exception {
    Http.Answer added =
        IpfsHost.formTo(server.cluster()).send("POST", "/add", IpfsHost.form(content)).expect(200);
    files.put(added.lines().getLast().path("cid").asText(), content);
  }

  /// Waits until each file is on two daemons, and the daemons pin nothing else.
  private void awaitOnlyReplicas(ServerProcess server, List<IpfsHost> hosts) throws Exception {
    Map<String, Integer> wanted = new TreeMap<>();
    files.keySet().forEach(cid -> wanted.put(cid, 2));
    Await.until(
        "the daemons have two replicas of each file and no other pin",
        () -> {
          Map<String, Integer> pins = new TreeMap<>();
          for (IpfsHost host : hosts) {
            host.held().forEach(cid -> pins.merge(cid, 1, Integer::sum));
            host.heldDirectly().forEach(cid -> pins.merge("direct " + cid, 1, Integer::sum));
          }
          return pins;
        },
        wanted::equals);
    Await.until("the store agrees", () -> Pinset.of(server).copies(), wanted::equals);
  }

  private void assertServed(List<Http> gateways) throws Exception {
    for (Http gateway : gateways) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        assertEquals(file.getValue(), gateway.get("/ipfs/" + file.getKey()).expect(200).body());
      }
    }
  }
}
