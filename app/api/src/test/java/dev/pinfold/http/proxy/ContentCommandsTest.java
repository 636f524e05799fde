package dev.pinfold.http.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.cluster.KuboFixture;
import dev.pinfold.http.cluster.Multipart;
import dev.pinfold.http.cluster.TestCluster;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Content that is sent to Kubo through the proxy, and the pins that result.
@Tag("daemons")
class ContentCommandsTest extends KuboFixture {

  @TempDir Path directory;
  private TestProxy proxy;

  @BeforeEach
  void open() {
    proxy = new TestProxy(directory, kubo.api(), true);
    proxy.cluster.live("peer-1", "ipfs-1");
  }

  @AfterEach
  void close() {
    proxy.close();
  }

  private void assertPinned(String... cids) throws IOException {
    proxy.cluster.cleanUpUploads();
    List<String> expected = Arrays.stream(cids).sorted().toList();
    assertEquals(expected, proxy.cluster.pinned());
    assertEquals(expected, kubo.pins());
  }

  @Test
  void store_classThatExcludesTheDaemon_leavesNoBlock() throws IOException {
    proxy.cluster.peers.defineClasses(
        Map.of("eu", new StorageClass(Map.of("region", "eu"), 1, 1, null)));
    int owner = proxy.owners.ensure("cluster").number();
    String before = new String(kubo.pipe(new byte[0], "refs", "local"), UTF_8);

    proxy.cluster.services.classes().set(owner, "", List.of("eu"));
    assertOutsideClass("add?class=eu", "add?pin=false&class=eu", "block/put?pin=true");
    proxy.cluster.services.classes().set(owner, "eu", null);
    assertOutsideClass("add", "add?pin=false", "block/put", "dag/put?pin=true", "dag/import");
    assertOutsideClass("files/write?arg=/file&create=true");

    assertEquals(before, new String(kubo.pipe(new byte[0], "refs", "local"), UTF_8));
  }

  private void assertOutsideClass(String... commands) {
    for (String command : commands) {
      MemoryTransport response = proxy.upload(command, Multipart.of("\"for eu only\""));
      assertTrue(response.body().contains("storage class"), command + ": " + response.body());
    }
  }

  // ---- add

  @ParameterizedTest
  @ValueSource(strings = {"progress=true&trickle=true", "cid-version=1&w=true", "mode=420"})
  void addRespondsLikeTheDaemonAndPinsTheRoot(String options) throws IOException {
    Multipart body = new Multipart().file("a/1", "one".getBytes(UTF_8));
    MemoryTransport unpinned = proxy.upload("add?pin=false&" + options, body);
    assertPinned();

    MemoryTransport response = proxy.upload("add?pin-name=photos&" + options, body);
    assertEquals(unpinned.body(), response.body());
    String root = TestCluster.lines(response).getLast().required("Hash").asText();
    assertPinned(root);
    assertEquals(
        "photos", Objects.requireNonNull(proxy.cluster.store.pin(Cid.parse(root))).spec().name());
  }

  @Test
  void silentAddPinsWithoutOutput() throws IOException {
    assertEquals("", proxy.upload("add?silent=true", Multipart.of("silent")).body());
    assertPinned(kubo.add("silent".getBytes(UTF_8)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"cid-base=base32", "upgrade-cidv0-in-output=true"})
  void onlyThePrintedCidVersionStaysPinned(String option) throws IOException {
    MemoryTransport response = proxy.upload("add?" + option, Multipart.of("upgraded"));
    Cid printed = Cid.parse(TestProxy.json(response).required("Hash").asText());
    assertEquals(1, printed.version());
    assertPinned(printed.toString());
  }

  @Test
  void failedAddReportsTheErrorAndLeavesNoPin() throws IOException {
    MemoryTransport response = proxy.upload("add?to-files=/missing/a", Multipart.of("failed"));
    assertTrue(response.body().contains("does not exist"), response::body);
    assertPinned();
  }

  @ParameterizedTest
  @ValueSource(strings = {"add?pin=false", "add?only-hash=true&pin=true", "block/put", "dag/put"})
  void commandsThatDoNotPinAreForwarded(String command) throws IOException {
    MemoryTransport response = proxy.upload(command, Multipart.of("{}"));
    assertEquals(200, response.status(), response::body);
    assertTrue(String.valueOf(response.headers().get("Server")).startsWith("kubo/"));
    assertPinned();
  }

  @ParameterizedTest
  @ValueSource(strings = {"add?enc=xml", "block/put?pin=true&encoding=text"})
  void responseThatTheServerCannotReadIsRejectedUpFront(String command) throws IOException {
    assertEquals(400, proxy.upload(command, Multipart.of("content")).status());
    assertPinned();
  }

  // ---- put and import

  @Test
  void blocksArePinned() throws IOException {
    MemoryTransport response = proxy.upload("block/put?pin=true", Multipart.of("one", "two"));
    Cid one = TestCluster.cid("one");
    Cid two = TestCluster.cid("two");
    assertEquals(
        "{\"Key\":\"%s\",\"Size\":3}\n{\"Key\":\"%s\",\"Size\":3}\n".formatted(one, two),
        response.body());
    assertEquals("", response.trailer());
    assertPinned(one.toString(), two.toString());
  }

  @Test
  void nodeIsPinned() throws IOException {
    MemoryTransport response = proxy.upload("dag/put?pin=true", Multipart.of("{\"a\":1}"));
    assertPinned(TestProxy.json(response).required("Cid").asObject().required("/").asText());
  }

  @Test
  void importCars_withAnIncompleteRoot_pinsNone() throws IOException {
    String complete = kubo.add("complete".getBytes(UTF_8));
    byte[] car = kubo.pipe(new byte[0], "dag", "export", kubo.add("partial".getBytes(UTF_8)));
    byte[] whole = kubo.pipe(new byte[0], "dag", "export", complete);
    Multipart body = new Multipart().file("1", whole).file("2", Arrays.copyOf(car, car[0] + 1));
    kubo.run("repo", "gc");
    assertTrue(proxy.upload("dag/import", body).body().contains("missing_block"));
    assertPinned();

    MemoryTransport response =
        proxy.upload("dag/import?stats=true", new Multipart().file("1", whole));
    assertPinned(complete);
    assertEquals(
        new String(kubo.pipe(whole, "dag", "import", "--stats", "--enc=json"), UTF_8),
        response.body());
  }

  @Test
  void putNode_withALinkToAMissingBlock_namesTheBlock() throws IOException {
    Cid missing = TestCluster.cid("missing");
    MemoryTransport response =
        proxy.upload("dag/put?pin=true", Multipart.of("[{\"/\":\"" + missing + "\"}]"));
    assertTrue(response.body().contains("missing_block=" + missing), response::body);
    assertPinned();
  }

  @Test
  void commands_ofAnOwnerWithAByteQuota_neitherFetchNorExceedIt() throws IOException {
    proxy.cluster.services.byteQuotas().set(proxy.owners.ensure("cluster"), 100);
    Cid missing = TestCluster.cid("missing");
    for (String command :
        List.of(
            "cat",
            "get",
            "ls",
            "refs",
            "block/get",
            "block/stat",
            "dag/get",
            "dag/stat",
            "dag/export")) {
      String body = proxy.ask(command + "?offline=false&arg=" + missing).body();
      assertTrue(body.contains("could not find"), command + ": " + body);
    }

    for (String command : List.of("files/cp", "object/patch/add-link", "add?to-files=/a")) {
      proxy.failure(403, command);
    }
    String large = "x".repeat(101);
    for (String command : List.of("block/put", "add?pin=false&cid-version=1")) {
      assertTrue(proxy.upload(command, Multipart.of(large)).body().contains("byte quota"));
      assertEquals(200, proxy.upload(command, Multipart.of("small")).status());
    }
    assertFalse(kubo.hasBlock(TestCluster.cid(large).toString()));
    assertEquals("small", proxy.told("cat?arg=" + TestCluster.cid("small")));
    assertPinned();
  }

  @Test
  void failedPutLeavesNoPin() throws IOException {
    assertEquals(500, proxy.upload("dag/put?pin=true", Multipart.of("not JSON")).status());
    MemoryTransport response =
        proxy.upload("block/put?pin=true", Multipart.of("small", "x".repeat(3 << 20)));
    assertTrue(response.body().contains("allow-big-block"), response::body);
    assertPinned();
  }

  @Test
  void blocksOverTheQuotaAreUnpinned() throws IOException {
    proxy.owners.create("cluster", new Quota(1, 0));
    proxy.upload("block/put?pin=true", Multipart.of("one"));
    MemoryTransport response = proxy.upload("block/put?pin=true", Multipart.of("two", "three"));
    assertTrue(response.body().contains("quota"), response::body);
    assertPinned(TestCluster.cid("one").toString());
  }

  @Test
  void suspendedOwnerCannotWriteToTheDaemon() throws IOException {
    Owner owner = proxy.owners.ensure("cluster");
    proxy.owners.change(owner.name(), owner.quota(), true);
    Cid cid = TestCluster.cid("suspended");
    for (String command :
        List.of(
            "add?cid-version=1",
            "add?cid-version=1&pin=false",
            "block/put",
            "files/rm",
            "repo/gc",
            "pin/rm/" + cid)) {
      assertTrue(
          proxy.upload(command, Multipart.of(cid.toString())).body().contains("read-only access"),
          command);
    }
    assertFalse(kubo.hasBlock(TestCluster.cid(cid.toString()).toString()));
  }
}
