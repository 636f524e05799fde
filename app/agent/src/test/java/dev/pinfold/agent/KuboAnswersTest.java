package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.ApiSecret;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import dev.pinfold.content.kubo.KuboTimeouts;
import dev.pinfold.content.kubo.PublicNetwork;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The client and answers that the daemon of the other tests does not give: Kubo's, slow ones,
/// broken ones.
final class KuboAnswersTest {

  private static final Duration LONG = Duration.ofMinutes(10);

  private static Kubo daemon;

  private FaultProxy kubo;

  @BeforeAll
  static void startDaemon() throws IOException {
    daemon = Kubo.start();
  }

  @AfterAll
  static void stopDaemon() throws IOException {
    if (daemon != null) {
      daemon.close();
    }
  }

  @BeforeEach
  void start() throws IOException {
    kubo = new FaultProxy(daemon.api());
  }

  @AfterEach
  void stop() throws IOException {
    kubo.close();
  }

  private KuboClient client(Duration stall) {
    return new KuboClient(kubo.api(), KuboTimeouts.DEFAULT.withPinStall(stall).withCall(LONG));
  }

  private static String code(Executable call) {
    return assertThrows(ProblemException.class, call).problem().code();
  }

  @Test
  void pinThatComesForwardMayTakeLongerThanTheStallTime() {
    kubo.script(
        "pin/add",
        exchange -> {
          for (int i = 1; i <= 12; i++) {
            exchange.line("{\"Progress\":" + i + "}");
            Thread.sleep(400);
          }
          exchange.line("{\"Pins\":[\"Qm\"]}");
        });
    List<Long> progress = new ArrayList<>();
    try (KuboClient client = client(Duration.ofSeconds(4))) {
      client.pinAdd("Qm", true, progress::add);
    }
    assertEquals(12, progress.size());
    assertEquals(12L, progress.getLast());
  }

  @Test
  void repeatedProgressIsNone() {
    kubo.script(
        "pin/add",
        exchange -> {
          while (true) {
            exchange.line("{\"Progress\":3}");
            Thread.sleep(20);
          }
        });
    try (KuboClient client = client(Duration.ofMillis(300))) {
      assertEquals(ErrorCodes.DAEMON_TIMEOUT, code(() -> client.pinAdd("Qm", true, _ -> {})));
    }
  }

  @Test
  void errorAmidTheProgressIsTheDaemonsWord() {
    kubo.script(
        "pin/add",
        exchange ->
            exchange.send(
                200,
                "{\"Progress\":1}\n{\"Message\":\"no space\",\"Code\":0,\"Type\":\"error\"}\n"));
    try (KuboClient client = client(LONG)) {
      ProblemException failure =
          assertThrows(ProblemException.class, () -> client.pinAdd("Qm", true, _ -> {}));
      assertEquals("no space", DaemonProblem.text(failure));
    }
  }

  @Test
  void errorBehindTheFirstByteIsTheDaemonsWord() {
    kubo.script(
        "pin/add",
        exchange -> {
          exchange.line("{\"Progress\":1}");
          exchange.fail("write /srv/données/x: no space left on device");
        });
    kubo.script(
        "pin/ls",
        exchange -> {
          exchange.line("{\"Cid\":\"Qm1\",\"Type\":\"recursive\"}");
          exchange.fail("context deadline exceeded");
        });
    try (KuboClient client = client(LONG)) {
      ProblemException full =
          assertThrows(ProblemException.class, () -> client.pinAdd("Qm", true, _ -> {}));
      assertEquals(ErrorCodes.DAEMON_FAILED, full.problem().code());
      assertEquals("write /srv/données/x: no space left on device", DaemonProblem.text(full));
      List<KuboClient.HeldPin> seen = new ArrayList<>();
      ProblemException late =
          assertThrows(ProblemException.class, () -> client.pinLs(PinKind.RECURSIVE, seen::add));
      assertEquals(ErrorCodes.DAEMON_TIMEOUT, late.problem().code());
      assertEquals("context deadline exceeded", DaemonProblem.text(late));
      assertEquals(List.of(new KuboClient.HeldPin("Qm1", PinKind.RECURSIVE)), seen);
    }
  }

  @Test
  void pinThatMayHaveBegunIsNotAskedForTwice() {
    AtomicInteger calls = new AtomicInteger();
    kubo.script("pin/add", _ -> calls.incrementAndGet());
    try (KuboClient client = client(LONG)) {
      assertEquals(ErrorCodes.DAEMON_UNREACHABLE, code(() -> client.pinAdd("Qm", true, _ -> {})));
    }
    assertEquals(1, calls.get());
  }

  @Test
  void refusalSaysWhatLetsOneIn() {
    String secret = ApiSecret.header("basic:alice:password123");
    kubo.script(
        "id",
        exchange -> {
          if (exchange.header("authorization").equals(secret)) {
            exchange.send(200, "{\"ID\":\"alice's\"}");
          } else {
            exchange.send(
                403, "Kubo RPC Access Denied: Please provide a valid authorization token");
          }
        });
    try (KuboClient client = client(LONG);
        KuboClient known = new KuboClient(kubo.api(), secret, KuboTimeouts.DEFAULT)) {
      ProblemException failure = assertThrows(ProblemException.class, client::id);
      assertEquals(ErrorCodes.DAEMON_FORBIDDEN, failure.problem().code());
      String text = DaemonProblem.text(failure);
      assertTrue(text.contains("--ipfs-authorization-file"), text);
      assertEquals("alice's", known.id().peerId());
    }
  }

  @Test
  void daemonAtAUnixSocketAnswers() {
    try (KuboClient client =
        new KuboClient(URI.create("/unix" + daemon.socket()), KuboTimeouts.DEFAULT)) {
      assertEquals(daemon.id(), client.id().peerId());
    }
  }

  @Test
  void collectionMayBeSilentForLongerThanAnyOtherCall() {
    kubo.script(
        "repo/gc",
        exchange -> {
          Thread.sleep(600);
          exchange.line("{\"Key\":{\"/\":\"Qm1\"}}");
          exchange.line("{\"Key\":null,\"Error\":\"block Qm2 is lost\"}");
          exchange.line("{\"Key\":{\"/\":\"Qm3\"}}");
          exchange.fail("encountered errors during gc run");
        });
    KuboTimeouts hasty = KuboTimeouts.DEFAULT.withCall(Duration.ofMillis(100));
    List<String> removed = new ArrayList<>();
    try (KuboClient client = new KuboClient(kubo.api(), hasty)) {
      ProblemException failure =
          assertThrows(ProblemException.class, () -> client.repoGc(removed::add));
      assertEquals("block Qm2 is lost", DaemonProblem.text(failure));
    }
    assertEquals(List.of("Qm1", "Qm3"), removed);
  }

  @Test
  void progressWithoutAPinIsNoSuccess() {
    kubo.script("pin/add", exchange -> exchange.send(200, "{\"Progress\":1}\n"));
    try (KuboClient client = client(LONG)) {
      assertEquals(ErrorCodes.DAEMON_FAILED, code(() -> client.pinAdd("Qm", true, _ -> {})));
    }
  }

  @Test
  void interruptEndsACallAtOnce() throws Exception {
    kubo.script("pin/add", _ -> new CountDownLatch(1).await());
    AtomicReference<String> seen = new AtomicReference<>();
    try (KuboClient client = client(LONG)) {
      Thread caller =
          Thread.ofVirtual().start(() -> seen.set(code(() -> client.pinAdd("Qm", true, _ -> {}))));
      Await.until("it runs", () -> kubo.added().size() == 1);
      caller.interrupt();
      caller.join();
    }
    assertEquals("daemon_call_cancelled", seen.get());
  }

  @Test
  void connectionThatBreaksBeforeTheAnswerIsTriedOnceMore() {
    AtomicInteger calls = new AtomicInteger();
    kubo.script(
        "id",
        exchange -> {
          if (calls.incrementAndGet() > 1) {
            exchange.send(200, "{\"AgentVersion\":\"0.43.1\"}");
          }
        });
    try (KuboClient client = client(LONG)) {
      assertEquals("0.43.1", client.id().agentVersion());
    }
    assertEquals(2, calls.get());
  }

  /// The responses are scripted, because a real daemon with these settings would dial other hosts.
  @ParameterizedTest
  @CsvSource({
    // Bootstrap, Routing.Type, the daemon's transport, its peer and that peer's address, the result
    "auto, auto, tcp, other, /ip4/1.2.3.4/tcp/1, CONNECTED",
    "auto, dhtclient, tcp, other, /dns4/host.invalid/tcp/1, CONNECTED",
    "auto, auto, tcp, other, /ip4/10.0.0.1/tcp/1, ISOLATED",
    "auto, auto, tcp, neighbor, /ip4/1.2.3.4/tcp/1, ISOLATED",
    "/dnsaddr/host.invalid, dht, quic-v1, other, /ip6/::1/tcp/1, ISOLATED",
    "/ip4/1.2.3.4/tcp/1, dht, tcp, other, /ip4/10.0.0.1/tcp/1, NOT_WANTED",
    "/ip4/10.0.0.1/tcp/1, dht, quic-v1, other, /ip4/10.0.0.1/tcp/1, NOT_WANTED",
    "auto, none, quic-v1, other, /ip4/10.0.0.1/tcp/1, NOT_WANTED",
    "auto, delegated, quic-v1, other, /ip4/10.0.0.1/tcp/1, NOT_WANTED",
    "auto, auto, tcp, , , NOT_WANTED"
  })
  void onlyADaemonThatIsConfiguredForThePublicNetworkIsIsolated(
      String bootstrap,
      String routing,
      String transport,
      @Nullable String peer,
      @Nullable String address,
      PublicNetwork expected) {
    Iterator<String> settings =
        List.of(bootstrap, routing, "https://conf.ipfs-mainnet.org/autoconf.json").iterator();
    kubo.script(
        "config", exchange -> exchange.send(200, "{\"Value\":\"" + settings.next() + "\"}"));
    kubo.script(
        "id", exchange -> exchange.send(200, "{\"Addresses\":[\"/ip6/::1/" + transport + "\"]}"));
    kubo.script(
        "swarm/peers",
        exchange -> {
          if (peer == null) {
            exchange.send(500, "{\"Message\":\"this action must be run in online mode\"}");
          } else {
            exchange.send(
                200, "{\"Peers\":[{\"Peer\":\"%s\",\"Addr\":\"%s\"}]}".formatted(peer, address));
          }
        });
    try (KuboClient client = client(LONG)) {
      assertEquals(expected, PublicNetwork.of(client, Set.of("neighbor")));
    }
  }

  @Test
  void longAnswersAreRefused() {
    kubo.script("repo/stat", exchange -> exchange.send(200, "{\"V\":\"" + "x".repeat(2 << 20)));
    kubo.script("pin/ls", exchange -> exchange.send(200, "{\"C\":\"" + "x".repeat(1 << 17)));
    try (KuboClient client = client(LONG)) {
      assertEquals(ErrorCodes.DAEMON_FAILED, code(client::repoStat));
      assertEquals(ErrorCodes.DAEMON_FAILED, code(() -> client.pinLs(PinKind.DIRECT, _ -> {})));
    }
  }

  @Test
  void answersThatAreNoJsonAreRefused() {
    kubo.script("repo/stat", exchange -> exchange.send(200, "<html>"));
    kubo.script("id", exchange -> exchange.send(502, "<html>bad gateway</html>"));
    try (KuboClient client = client(LONG)) {
      assertEquals(ErrorCodes.DAEMON_FAILED, code(client::repoStat));
      ProblemException failure = assertThrows(ProblemException.class, client::id);
      assertEquals("<html>bad gateway</html>", DaemonProblem.text(failure));
    }
  }

  @Test
  void kubosWordsForWhatIsNotPinnedAreUnderstood() {
    kubo.script(
        "pin/rm",
        exchange ->
            exchange.send(
                500,
                "{\"Message\":\"not pinned or pinned indirectly\",\"Code\":0,\"Type\":\"error\"}"));
    kubo.script(
        "pin/ls",
        exchange -> exchange.send(200, "{\"Keys\":{\"Qm1\":{\"Type\":\"indirect through Qm2\"}}}"));
    try (KuboClient client = client(LONG)) {
      assertFalse(client.pinRm("Qm1"));
      assertEquals(Optional.of(PinKind.INDIRECT), client.pinLs("Qm1"));
    }
  }

  @Test
  void unlimitedStorageIsTheGreatestNumber() {
    kubo.script(
        "repo/stat",
        exchange -> exchange.send(200, "{\"RepoSize\":5,\"StorageMax\":18446744073709551615}"));
    try (KuboClient client = client(LONG)) {
      assertEquals(new KuboClient.RepoStat(5, Long.MAX_VALUE), client.repoStat());
    }
  }

  @Test
  void updateOfADaemonThatKnowsItAddsNothing() {
    kubo.script("pin/update", exchange -> exchange.send(200, "{\"Pins\":[\"Qm1\",\"Qm2\"]}"));
    try (KuboClient client = client(LONG)) {
      client.pinUpdate("Qm1", "Qm2");
    }
    assertEquals(List.of(), kubo.added());
  }

  @Test
  void streamOfManyPinsDoesNotGatherThem() {
    int count = 300_000;
    kubo.script(
        "pin/ls",
        exchange -> {
          for (int i = 0; i < count; i++) {
            exchange.line("{\"Cid\":\"bafkrei" + i + "\",\"Type\":\"recursive\"}");
          }
        });
    AtomicLong seen = new AtomicLong();
    try (KuboClient client = client(LONG)) {
      client.pinLs(PinKind.RECURSIVE, _ -> seen.incrementAndGet());
      assertEquals(count, seen.get());
      // A consumer that stops closes the stream, and the client goes on.
      assertThrows(
          IllegalStateException.class,
          () ->
              client.pinLs(
                  PinKind.RECURSIVE,
                  _ -> {
                    throw new IllegalStateException("enough");
                  }));
      assertEquals(daemon.id(), client.id().peerId());
    }
  }
}
