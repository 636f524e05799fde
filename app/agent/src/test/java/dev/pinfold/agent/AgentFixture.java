package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.AgentOptions.Limits;
import dev.pinfold.base.Sha256;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/// Runs agents between an in-memory server and a real Kubo daemon, which they reach through a
/// [FaultProxy]. Each test starts with a daemon that has no pins.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AgentFixture {

  static final Limits LIMITS = new Limits(4, 2, 400, 1_000, 50, 10, 1000, 8);

  /// Content that nobody provides waits for longer than any test runs.
  static final Duration NO_STALL = Duration.ofDays(1);

  Kubo kubo;
  FaultProxy proxy;
  MemoryCoordinator server;

  /// Bypasses the proxy.
  KuboClient daemon;

  private final List<AutoCloseable> started = new ArrayList<>();
  private final Map<String, String> contents = new ConcurrentHashMap<>();
  private final Set<String> provided = ConcurrentHashMap.newKeySet();
  private HttpClient http;

  @BeforeAll
  void startDaemon() throws IOException {
    kubo = Kubo.start();
    daemon = new KuboClient(kubo.api(), KuboTimeouts.DEFAULT);
    http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  }

  @AfterAll
  void stopDaemon() throws IOException {
    if (kubo != null) {
      http.close();
      daemon.close();
      kubo.close();
    }
  }

  @BeforeEach
  void startServer() throws IOException {
    server = new MemoryCoordinator();
    proxy = new FaultProxy(kubo.api());
  }

  @AfterEach
  void stopAgents() throws Exception {
    for (AutoCloseable one : started.reversed()) {
      one.close();
    }
    started.clear();
    provided.clear();
    proxy.close();
    pins().forEach(daemon::pinRm);
  }

  /// Short intervals, and no periodic verification.
  static AgentOptions.Times times(Duration repeat, Duration close) {
    return new AgentOptions.Times(
        Duration.ofSeconds(1),
        Duration.ofMillis(20),
        repeat,
        Duration.ofMillis(200),
        Duration.ofDays(1),
        close,
        Duration.ofMillis(20),
        Duration.ofMillis(200));
  }

  Agent agent() {
    return agent(LIMITS, NO_STALL);
  }

  Agent agent(Limits limits, Duration stall) {
    return agent(limits, times(Duration.ofMillis(200), Duration.ZERO), stall);
  }

  Agent agent(Limits limits, AgentOptions.Times times, Duration stall) {
    return agent(limits, times, KuboTimeouts.DEFAULT.withPinStall(stall));
  }

  Agent agent(Limits limits, AgentOptions.Times times, KuboTimeouts timeouts) {
    return agent(AgentOptions.of("peer-1").with(limits).with(times), timeouts);
  }

  Agent agent(AgentOptions options, KuboTimeouts timeouts) {
    KuboClient client = new KuboClient(proxy.api(), timeouts);
    Agent agent =
        new Agent(options, client, server, Clock.systemUTC(), new SplittableRandom(started.size()));
    started.add(client);
    started.add(agent);
    agent.start();
    return agent;
  }

  /// Starts an agent and waits until it has finished its first verification.
  Agent idleAgent() {
    Agent agent = agent();
    Await.until("the agent has verified", () -> agent.figures().lastVerification() != null);
    return agent;
  }

  /// Returns the CID of a new block that the daemon does not have until [#provide] is called.
  String absent() {
    return block(Cid.RAW, "block %06d".formatted(contents.size()));
  }

  List<String> absent(int count) {
    return IntStream.range(0, count).mapToObj(_ -> absent()).toList();
  }

  /// Returns the CID of a new block that the daemon has but has not pinned.
  String local() {
    return put(absent());
  }

  List<String> local(int count) {
    return IntStream.range(0, count).mapToObj(_ -> local()).toList();
  }

  /// Stores a dag-json node that links to other blocks, and returns its CID.
  String parentOf(String... children) {
    String links =
        List.of(children).stream()
            .map("{\"/\":\"%s\"}"::formatted)
            .collect(Collectors.joining(","));
    return put(block(0x0129, "[" + links + "]"));
  }

  /// Returns the number of bytes of a block.
  long bytes(String cid) {
    return contents.get(cid).length();
  }

  private String block(long codec, String content) {
    byte[] digest = Sha256.of(content);
    String cid = Cid.v1(codec, Multihash.of(Multihash.SHA2_256, digest)).toString();
    contents.put(cid, content);
    return cid;
  }

  /// Stores a block for which the daemon may be waiting.
  ///
  /// Kubo first looks for a block on its disk and then subscribes to new blocks. It misses one that
  /// is stored in between, so the block is stored again while the daemon wants it.
  String provide(String cid) {
    if (provided.isEmpty()) {
      ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
      Future<?> task = timer.scheduleWithFixedDelay(this::answerWants, 2, 2, TimeUnit.SECONDS);
      started.add(
          () -> {
            timer.close();
            if (task.state() == Future.State.FAILED) {
              throw new AssertionError("cannot answer the daemon's wants", task.exceptionNow());
            }
          });
    }
    provided.add(cid);
    return put(cid);
  }

  private void answerWants() {
    try {
      kubo.run("bitswap", "wantlist").lines().filter(provided::contains).forEach(this::put);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String put(String cid) {
    String body =
        "--b\r\nContent-Disposition: form-data; name=\"data\"\r\n\r\n%s\r\n--b--\r\n"
            .formatted(contents.get(cid));
    HttpRequest request =
        HttpRequest.newBuilder(kubo.api().resolve("/api/v0/block/put"))
            .header("Content-Type", "multipart/form-data; boundary=b")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    try {
      assertEquals(200, http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode());
      return cid;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /// Pins content without the agent.
  List<String> pinned(List<String> cids) {
    cids.forEach(cid -> daemon.pinAdd(cid, true, _ -> {}));
    return cids;
  }

  Set<String> pins() {
    Set<String> pins = new HashSet<>();
    daemon.pinLs(PinKind.RECURSIVE, pin -> pins.add(pin.cid()));
    daemon.pinLs(PinKind.DIRECT, pin -> pins.add(pin.cid()));
    return pins;
  }

  List<String> want(List<String> cids) {
    cids.forEach(this::want);
    return cids;
  }

  String want(String cid) {
    server.want(WorkItem.pin(cid, 1));
    return cid;
  }

  void await(String cid, Placement.Status status) {
    Await.until(cid + " is " + status, () -> server.status(cid) == status);
  }

  void awaitAllPinned() {
    Await.until("all are pinned", () -> server.all(Placement.Status.PINNED));
  }
}
