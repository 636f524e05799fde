package dev.pinfold.http.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.PinStore;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `POST /add` against Kubo: the CIDs, the pins and the errors.
class UploadHandlerTest extends KuboFixture {

  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void open() {
    cluster = new TestCluster(directory.resolve("store"), kubo.api());
    cluster.live("peer-1", "ipfs-1");
    cluster.live("peer-2", "ipfs-2");
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new SplittableRandom(length).nextBytes(bytes);
    return bytes;
  }

  private List<JsonObject> added(String query, Multipart body) {
    MemoryTransport response = cluster.add(query, body);
    assertEquals(200, response.status(), response::body);
    assertEquals("", response.trailer());
    return TestCluster.lines(response);
  }

  private static List<String> texts(List<JsonObject> items, String field) {
    return items.stream().map(item -> item.required(field).asText()).toList();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                        | ''
          cid-version=1                             | --cid-version=1
          cid-version=1&raw-leaves=false            | --cid-version=1 --raw-leaves=false
          raw-leaves=true                           | --raw-leaves
          chunker=size-1000                         | --chunker=size-1000
          chunker=rabin&cid-version=1               | --chunker=rabin --cid-version=1
          chunker=buzhash                           | --chunker=buzhash
          hash=blake3                               | --hash=blake3
          hash=sha2-512&raw-leaves=false            | --hash=sha2-512 --raw-leaves=false
          hash=SHA2-256                             | --hash=SHA2-256
          layout=trickle                            | --trickle
          wrap-with-directory=true                  | -w
          wrap-with-directory=true&cid-version=1    | -w --cid-version=1
          inline=true                               | --inline
          inline=true&inline-limit=64&cid-version=1 | --inline --inline-limit=64 --cid-version=1
          hidden=true&recursive=true&progress=true  | ''
          """)
  void rootsAreThoseOfIpfsAdd(String query, String options) throws IOException {
    Path files = Files.createDirectories(directory.resolve("files/folder")).getParent();
    Multipart body = new Multipart();
    int[] lengths = {600_000, 3, 0, 40, 300_000};
    String[] names = {"a large file", "b", "folder/.hidden", "folder/c", "folder/d"};
    for (int i = 0; i < names.length; i++) {
      body.file(names[i], random(lengths[i]));
      Files.write(files.resolve(names[i]), random(lengths[i]));
    }
    List<String> command = new ArrayList<>(List.of("add", "-r", "--hidden"));
    Stream.of(options.split(" ", -1)).filter(word -> !word.isEmpty()).forEach(command::add);
    Stream.of("a large file", "b", "folder").forEach(name -> command.add(files + "/" + name));
    kubo.run(command.toArray(String[]::new));
    List<String> expected = kubo.pins();
    resetKubo();

    List<JsonObject> roots =
        added(query, body).stream().filter(item -> item.optional("allocations") != null).toList();
    assertEquals(expected, texts(roots, "cid").stream().sorted().toList());
    assertEquals(expected, cluster.pinned());
    assertEquals(expected, kubo.pins());
  }

  @Test
  void rootsComeLastWithTheirAllocations() throws IOException {
    Multipart body = new Multipart().file("a/1.txt", "one".getBytes(UTF_8));
    MemoryTransport response = cluster.add("progress=true", body);
    String one = kubo.add("one".getBytes(UTF_8));
    assertEquals(
        List.of(
            "{\"name\":\"a/1.txt\",\"cid\":null,\"bytes\":3}",
            "{\"name\":\"a/1.txt\",\"cid\":\"" + one + "\",\"size\":11}"),
        response.body().lines().limit(2).toList());
    JsonObject last = TestCluster.lines(response).getLast();
    assertEquals("a", last.required("name").asText());
    assertEquals(List.of("peer-1", "peer-2"), last.required("allocations").asTexts());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "&stream-channels=false"})
  void duplicateFilesShareOnePin(String query) {
    MemoryTransport response = cluster.add("replication=1" + query, Multipart.of("1", "2", "2"));
    assertEquals(200, response.status(), response::body);
    assertEquals(2, cluster.pinned().size());
    assertEquals(3, response.body().split("\"allocations\":\\[\"peer-[12]\"]", -1).length - 1);
  }

  @Test
  void fileWithoutANameIsPinned() throws IOException {
    added("progress=true", new Multipart().file("", random(5)));
    assertEquals(List.of(kubo.add(random(5))), cluster.pinned());
  }

  @Test
  void uploadsArePinnedRecursivelyInAnyMode() {
    String cid = texts(added("mode=direct", Multipart.of("direct")), "cid").getFirst();
    assertEquals(
        PinMode.RECURSIVE, Objects.requireNonNull(cluster.store.pin(Cid.parse(cid))).mode());
  }

  @Test
  void noPinStoresWithoutPinning() throws IOException {
    String cid = kubo.add("unpinned".getBytes(UTF_8), "--only-hash");
    assertEquals(List.of(cid), texts(added("no-pin=true", Multipart.of("unpinned")), "cid"));
    assertTrue(kubo.hasBlock(cid));
    assertEquals(List.of(), cluster.pinned());
    assertEquals(List.of(), kubo.pins());
  }

  @Test
  void localUploadIsAllocatedToTheReceivingPeer() {
    cluster.live("peer-9", kubo.id());
    for (int i = 0; i < 8; i++) {
      JsonObject root = added("local=true&replication=1", Multipart.of("local " + i)).getLast();
      assertEquals(List.of("peer-9"), root.required("allocations").asTexts());
    }
  }

  @Test
  void daemonCanBeReachedThroughItsUnixSocket() throws IOException {
    try (TestCluster other =
        new TestCluster(directory.resolve("other"), URI.create("/unix" + kubo.socket()))) {
      assertEquals(200, other.add("", Multipart.of("socket")).status());
      assertEquals(List.of(kubo.add("socket".getBytes(UTF_8))), other.pinned());
    }
  }

  // ---- CAR files

  private static byte[] car(String root) throws IOException {
    return kubo.pipe(new byte[0], "dag", "export", root);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void carFilesKeepTheirRootsAndNames(boolean pin) throws IOException {
    String one = kubo.add(random(700_000));
    String two = kubo.add(random(9), "--cid-version=1");
    Multipart body = new Multipart().file("é 1.car", car(one)).file("2.car", car(two));
    kubo.run("repo", "gc");

    List<JsonObject> roots = added("format=car&no-pin=" + !pin, body);
    assertEquals(List.of(one, two), texts(roots, "cid"));
    assertEquals(List.of("é 1.car", "2.car"), texts(roots, "name"));
    assertTrue(kubo.hasBlock(one) && kubo.hasBlock(two));
    assertEquals(pin ? List.of(one, two) : List.of(), cluster.pinned());
    assertEquals(cluster.pinned(), kubo.pins());
  }

  @Test
  void badCarFilesAreRejectedAndLeaveNoPin() throws IOException {
    byte[] good = car(kubo.add(random(10)));
    byte[] car = car(kubo.add(random(700_000)));
    byte[] corrupt = car.clone();
    corrupt[5_000]++;
    kubo.run("repo", "gc");
    for (Multipart body :
        List.of(
            new Multipart().file("good", good).file("no blocks", Arrays.copyOf(car, car[0] + 1)),
            new Multipart().file("truncated", Arrays.copyOf(car, 400_000)),
            new Multipart().file("corrupt", corrupt),
            new Multipart().file("random", random(1_000)),
            Multipart.of("text"),
            Multipart.of(""))) {
      assertClientMistake(cluster.add("format=car", body));
    }
    cluster.uploads().round();
    assertEquals(List.of(), cluster.pinned());
    assertEquals(List.of(), kubo.pins());
  }

  // ---- errors

  private static void assertClientMistake(MemoryTransport response) {
    assertEquals(400, response.status(), response::body);
    assertFalse(response.headers().containsKey("Retry-After"));
  }

  @Test
  void invalidOptionsAreClientMistakes() {
    for (String query :
        List.of(
            "chunker=nonsense",
            "chunker=closed",
            "chunker=size-0",
            "chunker=size-x",
            "chunker=size-99999999",
            "chunker=rabin-1-2",
            "hash=nonsense",
            "hash=md5",
            "hash=blake3&cid-version=0",
            "cid-version=2",
            "nocopy=true",
            "inline=true&inline-limit=9999",
            "inline-limit=x")) {
      assertClientMistake(cluster.add(query, Multipart.of("content")));
    }
    assertTrue(
        cluster.add("chunker=x", Multipart.of("content")).body().contains("unrecognized chunker"));
  }

  @Test
  void malformedBodiesAreClientMistakes() {
    assertClientMistake(cluster.add("", new Multipart()));
    assertClientMistake(
        cluster.send(Multipart.of("truncated").unfinished("/add?stream-channels=false").finish()));
    assertClientMistake(
        cluster.add(
            "wrap-with-directory=true&stream-channels=false",
            new Multipart().file("twice", random(1)).file("twice", random(2))));
    assertEquals(List.of(), cluster.pinned());
  }

  @Test
  void tooManyRootsAreAClientMistake() {
    String[] files = Collections.nCopies(PinStore.BATCH_MAX + 1, "same").toArray(String[]::new);
    assertClientMistake(cluster.add("no-pin=true", Multipart.of(files)));
  }

  @Test
  void failureAfterTheFirstLineIsReportedInTheTrailer() {
    MemoryTransport response =
        cluster.send(new Multipart().file("a/1", random(1)).unfinished("/add").finish());
    assertTrue(String.valueOf(response.trailer()).contains("multipart"), response::trailer);
    assertEquals(List.of(), cluster.pinned());
  }

  @Test
  void pathThatDoesNotExistIsAClientMistake() throws IOException {
    String folder = kubo.add(random(1), "-w", "--stdin-name=a");
    assertEquals(200, cluster.ask("POST", "/pins/ipfs/" + folder + "/a").status());
    assertClientMistake(cluster.ask("POST", "/pins/ipfs/" + folder + "/b"));
    assertClientMistake(cluster.ask("DELETE", "/pins/ipfs/" + folder + "/a/b"));
  }

  @Test
  void faultOfTheDaemonInvitesARetry() throws IOException {
    breakRepository();
    MemoryTransport response = cluster.add("", Multipart.of("cannot be written"));
    assertEquals(503, response.status(), response::body);
    killDaemon();
    assertEquals(503, cluster.add("", Multipart.of("nobody listens")).status());
    assertEquals(List.of(), cluster.pinned());
  }
}
