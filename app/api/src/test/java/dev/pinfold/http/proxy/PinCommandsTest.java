package dev.pinfold.http.proxy;

import static dev.pinfold.http.cluster.TestCluster.cid;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.cluster.Multipart;
import dev.pinfold.http.cluster.TestCluster;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.Command.Observation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `ipfs pin` through the proxy.
class PinCommandsTest {

  private static final Cid ONE = cid("one");
  private static final Cid TWO = cid("two");

  @TempDir Path directory;
  private TestProxy proxy;

  @BeforeEach
  void open() throws IOException {
    proxy = new TestProxy(directory);
    proxy.cluster.live("peer-1", "ipfs-1");
  }

  @AfterEach
  void close() {
    proxy.close();
  }

  private Pin pin(Cid cid) {
    return Objects.requireNonNull(proxy.cluster.store.pin(cid));
  }

  private void housekeeping() {
    TestCluster cluster = proxy.cluster;
    // The pass finds what `observe` writes directly to the store.
    cluster.pass(Duration.ofSeconds(5));
    cluster.services.housekeeping().round();
  }

  private static String pins(Cid... cids) {
    return "{\"Pins\":[\""
        + String.join("\",\"", List.of(cids).stream().map(Cid::toString).toList())
        + "\"]}\n";
  }

  // ---- add, rm, update

  @Test
  void whatIsAddedIsPinnedInTheCluster() {
    assertEquals(
        pins(ONE, TWO), proxy.told("pin/add?arg=" + ONE + "&arg=/ipfs/" + TWO + "&name=photos"));
    assertEquals(Set.of(ONE, TWO), proxy.pinned());
    assertEquals("photos", pin(ONE).spec().name());
    assertEquals(PinMode.RECURSIVE, pin(ONE).mode());
    assertEquals(Set.of("peer-1"), pin(ONE).placements().keySet());
  }

  @Test
  void argumentsMayStandInThePathAndInTheBody() {
    assertEquals(pins(ONE), proxy.told("pin/add/" + ONE));
    String listed =
        proxy
            .upload("pin/add?recursive=true", Multipart.of(ONE + "\n/ipfs/" + TWO + "/\n\n"))
            .body();
    assertEquals(pins(ONE, TWO), listed);
    assertEquals(pins(TWO), proxy.told("pin/rm/ipfs/" + TWO));
    assertEquals(Set.of(ONE), proxy.pinned());
  }

  @Test
  void pathsAreResolved() {
    Cid found = cid("/ipfs/" + ONE + "/a/b");
    assertEquals(pins(found), proxy.told("pin/add?arg=" + ONE + "/a/b"));
    Cid named = cid("/ipns/example.org");
    assertEquals(pins(named), proxy.told("pin/add?arg=/ipns/example.org"));
    assertEquals(Set.of(found, named), proxy.pinned());
  }

  @Test
  void aPinMayBeDirect() {
    proxy.told("pin/add?recursive=false&arg=" + ONE);
    proxy.told("pin/add?type=direct&arg=" + TWO);
    assertEquals(PinMode.DIRECT, pin(ONE).mode());
    assertEquals(PinMode.DIRECT, pin(TWO).mode());
  }

  @Test
  void whatIsWrongIsToldAsADaemonDoes() {
    assertEquals("argument \"ipfs-path\" is required", proxy.failure(400, "pin/add"));
    assertTrue(proxy.failure(500, "pin/add?arg=nonsense").startsWith("invalid path \"nonsense\""));
    assertEquals("not pinned or pinned indirectly", proxy.failure(500, "pin/rm?arg=" + ONE));
    assertEquals("path '" + ONE + "' is not pinned", proxy.failure(500, "pin/ls?arg=" + ONE));
    assertTrue(proxy.failure(400, "pin/add?recursive=maybe&arg=" + ONE).contains("type bool"));
  }

  @Test
  void anUpdateUnpinsTheOldRootOnceTheNewOneIsPinned() {
    proxy.told("pin/add?name=edition&arg=" + ONE);
    proxy.cluster.observe("peer-1", ONE, Observation.PINNED);
    assertEquals(pins(ONE, TWO), proxy.told("pin/update?unpin=false&arg=" + ONE + "&arg=" + TWO));
    assertEquals(Set.of(ONE, TWO), proxy.pinned());
    assertEquals("edition", pin(TWO).spec().name());
    proxy.told("pin/update?arg=" + ONE + "&arg=" + TWO);
    housekeeping();
    assertEquals(Set.of(ONE, TWO), proxy.pinned());
    proxy.cluster.observe("peer-1", TWO, Observation.PINNED);
    housekeeping();
    assertEquals(Set.of(TWO), proxy.pinned());
    proxy.told("pin/update?arg=" + TWO + "&arg=" + TWO);
    assertEquals(Set.of(TWO), proxy.pinned());

    assertEquals("argument \"from-path\" is required", proxy.failure(400, "pin/update"));
    assertEquals("argument \"to-path\" is required", proxy.failure(400, "pin/update?arg=" + ONE));
    assertEquals(
        "'from' cid was not recursively pinned already",
        proxy.failure(500, "pin/update?arg=" + ONE + "&arg=" + cid("three")));
  }

  // ---- ls

  private static String key(Cid cid, String type, String name) {
    return "\"" + cid + "\":{\"Type\":\"" + type + "\",\"Name\":\"" + name + "\"}";
  }

  @Test
  void pinsAreListedByTypeAndName() {
    assertEquals("{\"Keys\":{\n}}\n", proxy.told("pin/ls"));
    assertEquals("", proxy.told("pin/ls?stream=true"));
    proxy.told("pin/add?name=photos&arg=" + ONE);
    proxy.told("pin/add?recursive=false&arg=" + TWO);
    assertEquals(
        "{\"Keys\":{" + key(ONE, "recursive", "") + "}}\n", proxy.told("pin/ls?arg=" + ONE));
    assertEquals(
        "{\"Cid\":\"" + TWO + "\",\"Type\":\"direct\"}\n", proxy.told("pin/ls?s=true&type=direct"));
    assertEquals(
        "{\"Cid\":\"" + ONE + "\",\"Name\":\"photos\",\"Type\":\"recursive\"}\n",
        proxy.told("pin/ls?stream=true&name=hot"));
    assertEquals("", proxy.told("pin/ls?stream=true&type=indirect"));
    assertEquals(
        "path '" + TWO + "' is not pinned", proxy.failure(500, "pin/ls?type=recursive&arg=" + TWO));
    assertTrue(proxy.failure(500, "pin/ls?type=odd").startsWith("invalid type 'odd'"));
    assertEquals(2, proxy.told("pin/ls?stream=true&arg=" + ONE + "&arg=" + TWO).lines().count());
  }

  @Test
  void allPinsAreOneObject() {
    Set<String> cids = new HashSet<>();
    StringBuilder arguments = new StringBuilder("name=\"{a}\"");
    for (int i = 0; i < 1_000; i++) {
      Cid cid = cid("many " + i);
      cids.add(cid.toString());
      arguments.append("&arg=").append(cid);
    }
    proxy.told("pin/add?" + arguments);
    JsonObject keys =
        Json.parse(proxy.told("pin/ls?names=true").getBytes(StandardCharsets.UTF_8))
            .asObject()
            .required("Keys")
            .asObject();
    assertEquals(cids, keys.members().keySet());
    keys.members()
        .values()
        .forEach(value -> assertEquals("\"{a}\"", value.asObject().required("Name").asText()));
  }
}
