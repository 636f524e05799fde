package dev.pinfold.content.kubo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import dev.pinfold.systems.Kubo;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client against a real daemon.
final class KuboClientTest {

  private static final KuboTimeouts TIMEOUTS =
      KuboTimeouts.DEFAULT.withPinStall(Duration.ofSeconds(60));

  @TempDir static Path directory;
  static Kubo daemon;
  static KuboClient client;

  @BeforeAll
  static void start() throws Exception {
    daemon = Kubo.start();
    client = new KuboClient(daemon.api(), TIMEOUTS);
  }

  @AfterAll
  static void stop() throws Exception {
    if (daemon != null) {
      client.close();
      daemon.close();
    }
  }

  private static byte[] content(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static Set<String> held(PinKind kind) {
    Set<String> cids = new HashSet<>();
    client.pinLs(kind, pin -> assertTrue(cids.add(pin.cid())));
    return cids;
  }

  @Test
  void daemonTellsWhoItIs() throws IOException {
    KuboClient.Id id = client.id();
    assertTrue(id.peerId().startsWith("12D3KooW"), id.toString());
    assertTrue(id.agentVersion().startsWith("kubo/"), id.toString());
    assertEquals(id.agentVersion(), "kubo/" + daemon.run("version", "--number").strip());
  }

  @Test
  void repositoryHasASize() {
    KuboClient.RepoStat stat = client.repoStat();
    assertTrue(stat.repoBytes() > 0 && stat.storageBytesMax() > stat.repoBytes(), stat.toString());
  }

  @Test
  void pinIsAddedListedAndRemoved() throws Exception {
    String cid = daemon.add(content("listed"), "--cid-version=1");
    assertTrue(cid.startsWith("bafkrei"), cid);
    assertEquals(Optional.empty(), client.pinLs(cid));

    client.pinAdd(cid, true, _ -> {});
    client.pinAdd(cid, true, _ -> {});
    assertEquals(Optional.of(PinKind.RECURSIVE), client.pinLs(cid));
    assertTrue(held(PinKind.RECURSIVE).contains(cid));
    assertFalse(held(PinKind.DIRECT).contains(cid));

    assertTrue(client.pinRm(cid));
    assertFalse(client.pinRm(cid));
    assertEquals(Optional.empty(), client.pinLs(cid));
    assertFalse(held(PinKind.RECURSIVE).contains(cid));
  }

  @Test
  void directPinIsToldFromARecursiveOne() throws Exception {
    String cid = daemon.add(content("direct"), "--cid-version=1");
    client.pinAdd(cid, false, _ -> {});
    assertEquals(Optional.of(PinKind.DIRECT), client.pinLs(cid));
    assertTrue(held(PinKind.DIRECT).contains(cid));
    assertTrue(client.pinRm(cid));
  }

  @Test
  void cidsOfBothVersionsAreListedInCanonicalText() throws Exception {
    String version0 = daemon.add(content("old"));
    String version1 = daemon.add(content("new"), "--cid-version=1");
    assertTrue(version0.startsWith("Qm"), version0);
    client.pinAdd(version0, true, _ -> {});
    client.pinAdd(version1, true, _ -> {});
    assertTrue(held(PinKind.RECURSIVE).containsAll(List.of(version0, version1)));
  }

  @Test
  void blocksBelowARecursivePinArePinnedIndirectly() throws Exception {
    byte[] bytes = new byte[600_000];
    new SplittableRandom(7).nextBytes(bytes);
    String cid = daemon.add(bytes, "--cid-version=1");
    assertTrue(cid.startsWith("bafybei"), cid);
    client.pinAdd(cid, true, _ -> {});
    Set<String> below = held(PinKind.INDIRECT);
    assertFalse(below.isEmpty());
    assertEquals(Optional.of(PinKind.INDIRECT), client.pinLs(below.iterator().next()));
    assertTrue(client.dagSizes(List.of(cid)).getFirst() >= 600_000);
  }

  @Test
  void absentContentIsATimeOut() throws Exception {
    String cid = daemon.add(content("nobody has this"), "--cid-version=1", "-n");
    try (KuboClient hasty =
        new KuboClient(daemon.api(), TIMEOUTS.withPinStall(Duration.ofSeconds(1)))) {
      ProblemException failure =
          assertThrows(ProblemException.class, () -> hasty.pinAdd(cid, true, _ -> {}));
      assertEquals(ErrorCodes.DAEMON_TIMEOUT, failure.problem().code());
      assertEquals(Kind.CANCELLED, failure.problem().kind());
    }
    assertEquals(Optional.empty(), client.pinLs(cid));
  }

  @Test
  void updatePinsTheNewAndKeepsTheOld() throws Exception {
    String from = daemon.add(content("first edition"), "--cid-version=1");
    String to = daemon.add(content("second edition"), "--cid-version=1");
    client.pinAdd(from, true, _ -> {});
    client.pinUpdate(from, to);
    assertEquals(Optional.of(PinKind.RECURSIVE), client.pinLs(to));
    assertEquals(Optional.of(PinKind.RECURSIVE), client.pinLs(from));
  }

  @Test
  void collectionRemovesWhatNoPinCovers() throws Exception {
    String loose = daemon.add(content("loose"), "--cid-version=1");
    String kept = daemon.add(content("kept"), "--cid-version=1");
    client.pinAdd(kept, true, _ -> {});
    List<String> removed = new ArrayList<>();
    client.repoGc(removed::add);
    assertTrue(removed.contains(loose), removed.toString());
    assertFalse(removed.contains(kept), removed.toString());
  }

  @Test
  void pathsResolveToTheirCid() throws Exception {
    String version0 = daemon.add(content("a path"));
    String version1 = daemon.add(content("a path"), "--cid-version=1");
    assertEquals(version0, client.content().resolve("/ipfs/" + version0));
    assertEquals(version1, client.content().resolve("/ipfs/" + version1));
  }

  /// A port that is the test's own, at which nobody listens: connections to it are refused.
  private static Socket silent() throws IOException {
    Socket socket = new Socket();
    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    return socket;
  }

  @Test
  void originThatDoesNotAnswerIsNoFailure() throws Exception {
    String peer = client.id().peerId();
    try (Socket silent = silent()) {
      assertFalse(
          client.swarmConnect(
              List.of("/ip4/127.0.0.1/tcp/" + silent.getLocalPort() + "/p2p/" + peer)));
    }
  }

  @Test
  void whatIsNoCidFailsWithTheDaemonsWords() {
    ProblemException failure =
        assertThrows(ProblemException.class, () -> client.pinAdd("garbage", true, _ -> {}));
    assertEquals(ErrorCodes.DAEMON_FAILED, failure.problem().code());
    assertTrue(
        DaemonProblem.text(failure).startsWith("invalid path \"garbage\""), failure::toString);
  }

  @Test
  void nobodyAtTheAddressIsUnreachable() throws Exception {
    try (Socket silent = silent();
        KuboClient lost =
            new KuboClient(URI.create("http://127.0.0.1:" + silent.getLocalPort()), TIMEOUTS)) {
      ProblemException failure = assertThrows(ProblemException.class, lost::id);
      assertEquals(ErrorCodes.DAEMON_UNREACHABLE, failure.problem().code());
      assertEquals(Kind.UNAVAILABLE, failure.problem().kind());
    }
  }
}
