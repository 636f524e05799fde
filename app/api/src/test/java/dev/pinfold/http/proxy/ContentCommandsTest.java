package dev.pinfold.http.proxy;

import static dev.pinfold.http.cluster.ScriptedDaemon.file;
import static dev.pinfold.http.cluster.TestCluster.cid;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.Owner;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What is given to the daemon through the proxy, and what is pinned of it.
class ContentCommandsTest {

  private static final Cid ONE = cid("one");
  private static final Cid FOLDER = cid("folder");

  @TempDir Path directory;
  private TestProxy proxy;

  @BeforeEach
  void open() {
    proxy = new TestProxy(directory, true);
    proxy.cluster.live("peer-1", "ipfs-1");
  }

  @AfterEach
  void close() {
    proxy.close();
  }

  // ---- add

  @Test
  void whatIsAddedIsPinnedAndAnsweredAsTheDaemonDoes() {
    String progress = "{\"Name\":\"a/1\",\"Bytes\":3}";
    String first = file("a/1", ONE).replace("}", ",\"Mode\":\"0644\"}");
    proxy.cluster.daemon.answers(progress, first, file("a", FOLDER));
    MemoryTransport answer = proxy.upload("add?trickle=true&pin=true&pin-name=photos&hash=b", "3");
    assertEquals(200, answer.status(), answer::body);
    assertEquals(progress + "\n" + first + "\n" + file("a", FOLDER) + "\n", answer.body());
    assertEquals(Set.of(FOLDER), proxy.pinned());
    assertEquals("photos", Objects.requireNonNull(proxy.cluster.store.pin(FOLDER)).spec().name());
    // No collection takes it before a peer has it.
    assertEquals(Set.of(FOLDER), proxy.cluster.daemon.pins);
    assertEquals(List.of("add?trickle=true&hash=b&pin=true"), proxy.cluster.daemon.asked);
    assertEquals(List.of(), proxy.daemon.asked);
  }

  @Test
  void aSilentClientIsToldNothingAndItsFileIsPinned() {
    proxy.cluster.daemon.answers(file("1", ONE), file("", FOLDER));
    MemoryTransport answer = proxy.upload("add?silent=true&w=true", "");
    assertEquals("", answer.body());
    assertEquals(Set.of(FOLDER), proxy.pinned());
    assertEquals(List.of("add?w=true&pin=true"), proxy.cluster.daemon.asked);
  }

  @Test
  void anUploadThatBreaksOffSaysSoInTheTrailer() {
    proxy.cluster.daemon.answers(file("a/1", ONE)).thenFails("daemon_failed");
    MemoryTransport answer = proxy.upload("add", "");
    assertTrue(String.valueOf(answer.trailer()).contains("no space left"));
    assertEquals(Set.of(), proxy.pinned());
  }

  @ParameterizedTest
  @ValueSource(strings = {"add?pin=false", "add?only-hash=true&pin=true", "block/put", "dag/put?a"})
  void whatIsNotToBePinnedIsTheDaemonsAffair(String command) {
    proxy.daemon.answers(200, file("1", ONE));
    MemoryTransport answer = proxy.upload(command, "content");
    assertEquals(file("1", ONE), answer.body());
    assertEquals("yes", answer.headers().get("X-Daemon"));
    String asked = proxy.daemon.asked.getFirst();
    assertTrue(asked.startsWith("POST /api/v0/" + command + " Content-Type=multipart/"), asked);
    assertTrue(asked.contains("content\r\n--b--"), asked);
    assertEquals(Set.of(), proxy.pinned());
  }

  // ---- put and import

  private void assertPinned(String command, String answered) {
    proxy.daemon.answers(200, answered);
    MemoryTransport answer = proxy.upload(command, "");
    assertEquals(answered, answer.body());
    assertEquals("", answer.trailer());
    assertEquals("yes", answer.headers().get("X-Daemon"));
    assertEquals(Set.of(ONE), proxy.pinned());
    assertEquals(Set.of(ONE), proxy.cluster.daemon.pins);
    assertTrue(proxy.daemon.asked.getFirst().contains("/" + command + " "));
  }

  @Test
  void aBlockIsPinned() {
    assertPinned("block/put?pin=true", "{\"Key\":\"" + ONE + "\",\"Size\":3}\n");
  }

  @Test
  void aNodeIsPinned() {
    assertPinned("dag/put?pin=true", "{\"Cid\":{\"/\":\"" + ONE + "\"}}\n");
  }

  @Test
  void theRootsOfACarFileArePinned() {
    assertPinned(
        "dag/import?stats=true",
        "{\"Root\":{\"Cid\":{\"/\":\""
            + ONE
            + "\"},\"PinErrorMsg\":\"\"}}\n{\"Root\":{\"Cid\":{\"/\":\""
            + FOLDER
            + "\"},\"PinErrorMsg\":\"a block is missing\"}}\n{\"Stats\":{\"BlockCount\":1}}\n");
  }

  @Test
  void whatTheDaemonRefusesIsNotPinned() {
    proxy.daemon.answers(500, "{\"Message\":\"no\",\"Code\":0,\"Type\":\"error\"}");
    assertEquals("no", proxy.failure(500, "dag/put?pin=true"));
    proxy.daemon.answers(200, "{\"Key\":\"" + ONE + "\"}\n", "no space left");
    assertEquals("no space left", proxy.upload("block/put?pin=true", "").trailer());
  }

  @Test
  void aSuspendedOwnerGivesTheDaemonNothing() {
    Owner owner = proxy.owners.ensure("cluster");
    proxy.owners.change(owner.name(), owner.quota(), true);
    for (String command :
        List.of("add", "add?pin=false", "block/put", "files/rm", "repo/gc", "pin/rm/" + ONE)) {
      assertTrue(proxy.upload(command, "").body().contains("read-only access"), command);
    }
    assertEquals(List.of(), proxy.daemon.asked);
    assertEquals(List.of(), proxy.cluster.daemon.asked);
  }
}
