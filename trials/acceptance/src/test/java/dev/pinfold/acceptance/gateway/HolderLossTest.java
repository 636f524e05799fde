package dev.pinfold.acceptance.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.sun.net.httpserver.HttpServer;
import dev.pinfold.acceptance.fixtures.AgentProcess;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Http;
import dev.pinfold.acceptance.fixtures.Pinset;
import dev.pinfold.acceptance.fixtures.ServerProcess;
import dev.pinfold.systems.Kubo;
import dev.pinfold.systems.Poll;
import dev.pinfold.systems.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Readers on all members of a cluster, while the holders are killed and drained. The agents
/// connect to different members, so followers relay two of them.
@Tag("members")
class HolderLossTest {
  private static final int COUNT = 3;

  @TempDir Path directory;
  private final List<ServerProcess> members = new ArrayList<>();
  private final List<URI> gateways = new ArrayList<>();
  private final List<Kubo> daemons = new ArrayList<>();
  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private final HttpClient client =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .localAddress(InetAddress.ofLiteral("127.0.0.5"))
          .build();
  private final AtomicLong rounds = new AtomicLong();
  private volatile boolean stopped;

  @BeforeEach
  void start() throws Exception {
    String cluster =
        Stream.of(0, 1, 2)
            .map(i -> "m" + i + "=127.0.0.1:" + Ports.free())
            .collect(Collectors.joining(","));
    for (int i = 0; i < COUNT; i++) {
      gateways.add(URI.create("http://127.0.0.1:" + Ports.free()));
      members.add(
          ServerProcess.start(
              "holder-loss-m" + i,
              directory.resolve("m" + i),
              "--store=replicated",
              "--cluster=" + cluster,
              "--member=m" + i,
              "--set=heartbeat=2s",
              "--set=gateway.cache-size=0",
              "--set=gateway.routing=true",
              "--set=gateway.listen=" + gateways.get(i).getAuthority()));
      started.push(members.get(i));
    }
    for (int i = 0; i < COUNT; i++) {
      daemons.add(Kubo.startWithGateway());
      started.push(daemons.get(i));
      started.push(
          AgentProcess.start(
              "holder-loss-" + i, members.get(i).admin().base(), daemons.get(i).api()));
    }
    awaitAllReady();
  }

  @AfterEach
  void stop() throws Exception {
    stopped = true;
    client.shutdownNow();
    for (AutoCloseable process : started) {
      process.close();
    }
  }

  @Test
  void readersSeeNoErrorWhileHoldersAreKilledAndDrained() throws Exception {
    // Larger than the socket buffers between a daemon and a reader.
    byte[] large = new byte[32 << 20];
    new Random(1).nextBytes(large);
    byte[] small = Arrays.copyOf(large, 300_000);
    String largeCid = pinOnFirstTwo(large);
    String smallCid = pinOnFirstTwo(small);
    CompletableFuture<Void> reader =
        CompletableFuture.runAsync(
            () -> readUntilStopped(smallCid, small), Thread::startVirtualThread);

    // Each holder is killed in turn, so this download loses its source whichever it started on.
    try (InputStream paused = open(gateways.getFirst(), largeCid)) {
      assertEquals(large[0] & 0xFF, paused.read());
      for (Kubo holder : daemons.subList(0, 2)) {
        holder.kill();
        awaitReads(reader);
        Await.until("routing omits the holder", () -> !providers(smallCid).contains(holder.id()));
        holder.restart();
        Await.until("routing names the holder", () -> providers(smallCid).contains(holder.id()));
      }
      assertArrayEquals(Arrays.copyOfRange(large, 1, large.length), paused.readAllBytes());
    }

    Kubo drained = daemons.getFirst();
    setMode(drained, "draining");
    Await.until(
        "the drained daemon has no pins",
        () ->
            Http.at(drained.api())
                .post("/api/v0/pin/ls?type=recursive")
                .expect(200)
                .json()
                .path("Keys")
                .isEmpty());
    drained.run("repo", "gc");
    assertFalse(drained.hasBlock(smallCid));
    awaitReads(reader);
    daemons.get(1).kill();
    awaitReads(reader);
    stopped = true;
    reader.join();

    assertRelayKeepsTheAgentsAddress();
  }

  @Test
  void readThroughAnyMemberHasACorruptReplicaRepaired() throws Exception {
    Map<Path, byte[]> intact = new HashMap<>();
    for (URI gateway : gateways) {
      byte[] content = ("read through " + gateway).getBytes(UTF_8);
      String cid = pinOnFirstTwo(content);
      Path file = daemons.getFirst().blockFile(cid);
      byte[] block = Files.readAllBytes(file);
      intact.put(file, block.clone());
      block[block.length / 2] ^= 1;
      Files.write(file, block);
      Await.until(
          "the agent knows of the damage",
          () -> {
            try (InputStream body = open(gateway, cid)) {
              assertArrayEquals(content, body.readAllBytes());
            }
            String scrub = "/v1/peers/" + daemons.getFirst().id() + "/scrub";
            return members.getFirst().admin().get(scrub).expect(200).body().contains(cid);
          });
    }
    for (Map.Entry<Path, byte[]> block : intact.entrySet()) {
      Await.until(
          "the repair", () -> Arrays.equals(block.getValue(), Files.readAllBytes(block.getKey())));
    }
  }

  private void awaitAllReady() throws Exception {
    for (ServerProcess member : members) {
      Await.until(
          "a member has probed all daemons",
          () ->
              member
                  .admin()
                  .get("/metrics")
                  .body()
                  .contains("pinfold_gateway_peers{state=\"ready\"} 3"));
    }
  }

  private void setMode(Kubo daemon, String mode) throws Exception {
    members
        .getFirst()
        .admin()
        .with("Content-Type", "application/json")
        .send("PUT", "/v1/peers/" + daemon.id() + "/mode", "{\"mode\":\"" + mode + "\"}")
        .expect(200);
  }

  private String pinOnFirstTwo(byte[] content) throws Exception {
    String cid = daemons.getFirst().add(content);
    List<String> ids = List.of(daemons.get(0).id(), daemons.get(1).id());
    Pinset.of(members.getFirst())
        .pin(cid, "replication", "2", "user-allocations", String.join(",", ids));
    for (URI gateway : gateways) {
      Await.until(
          "a member knows both replicas",
          () -> Http.at(gateway).get("/routing/v1/providers/" + cid).body(),
          body -> ids.stream().allMatch(body::contains));
    }
    return cid;
  }

  private String providers(String cid) throws Exception {
    return Http.at(gateways.getFirst()).get("/routing/v1/providers/" + cid).expect(200).body();
  }

  private InputStream open(URI gateway, String cid) throws IOException, InterruptedException {
    HttpResponse<InputStream> response =
        client.send(
            HttpRequest.newBuilder(gateway.resolve("/ipfs/" + cid)).build(),
            HttpResponse.BodyHandlers.ofInputStream());
    assertEquals(200, response.statusCode());
    return response.body();
  }

  private void readUntilStopped(String cid, byte[] content) {
    Poll.every(100, Await.LIMIT.multipliedBy(5))
        .until(
            "the test ends",
            () -> {
              for (URI gateway : gateways) {
                try (InputStream body = open(gateway, cid)) {
                  assertArrayEquals(content, body.readAllBytes());
                }
              }
              rounds.incrementAndGet();
              return stopped;
            });
  }

  /// Waits for further reads from every member, and rethrows the reader's failure.
  private void awaitReads(CompletableFuture<Void> reader) throws Exception {
    long wanted = rounds.get() + 8;
    Await.until("more reads", () -> reader.isDone() || rounds.get() >= wanted);
    if (reader.isDone()) {
      reader.join();
    }
  }

  /// A wildcard stands for the agent's address, and not for that of the member that relays it.
  private void assertRelayKeepsTheAgentsAddress() throws Exception {
    HttpServer own = HttpServer.create(new InetSocketAddress("127.0.0.5", 0), 0);
    own.start();
    started.addLast(() -> own.stop(0));
    int port = own.getAddress().getPort();
    String heartbeat =
        "{\"session\":\"s\",\"confirmation\":{},\"ipfs\":{\"up\":true},\"gateway\":{\"listen\":[\"/ip4/0.0.0.0/tcp/"
            + port
            + "\"],\"probe_names_peer\":true}}";
    for (int i = 0; i < COUNT; i++) {
      HttpRequest request =
          HttpRequest.newBuilder(members.get(i).admin().base().resolve("/v1/peers/via-" + i))
              .header("Content-Type", "application/json")
              .PUT(HttpRequest.BodyPublishers.ofString(heartbeat))
              .build();
      assertEquals(200, client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
      assertEquals(
          "http://127.0.0.5:" + port,
          ServedDaemon.awaitState(members.get(i), "via-" + i, "failing").path("url").asText());
    }
  }
}
