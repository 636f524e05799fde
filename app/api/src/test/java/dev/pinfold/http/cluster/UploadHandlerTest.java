package dev.pinfold.http.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.Problem;
import dev.pinfold.http.MemoryTransport;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.ContentFilter;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.systems.Kubo;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `POST /add` against Kubo: the CIDs, the pins and the errors.
@Tag("daemons")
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

  @Test
  void addCar_withoutAChildThatAPeerProvides_namesTheBlockAndFetchesNothing() throws IOException {
    String root = kubo.add(random(33), "-w", "--stdin-name=a", "--cid-version=1");
    byte[] car = car(root);
    kubo.run("repo", "gc");
    try (Kubo provider = Kubo.start()) {
      String child = provider.add(random(33), "--cid-version=1");
      kubo.connect(provider);
      // The last section has a length, a CID and the data.
      byte[] incomplete = Arrays.copyOf(car, car.length - 1 - 36 - 33);
      assertRejected(
          400, "missing_block=" + child, "format=car", new Multipart().file("a", incomplete));
      assertFalse(kubo.hasBlock(child));
    }
  }

  /// Installs a denylist, which is asked between the steps of an upload.
  private void deny(Predicate<String> denied) {
    cluster.service.filter(
        new ContentFilter() {
          @Override
          public @Nullable Problem rejection(Cid cid) {
            return rejection("/ipfs/" + cid);
          }

          @Override
          public @Nullable Problem rejection(String path) {
            return denied.test(path)
                ? Problem.of(Problem.Kind.INVALID, "cid_denied", "denied")
                : null;
          }
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void addCar_losingABlockBeforeThePin_storesItAgain(boolean afterMeasuring) throws IOException {
    String child = kubo.add(random(34), "--cid-version=1");
    String root = kubo.add(random(34), "-w", "--stdin-name=a", "--cid-version=1");
    AtomicInteger checks = new AtomicInteger();
    deny(
        path -> {
          // The first check of each block precedes the import.
          if (path.endsWith(afterMeasuring ? child : root) && checks.incrementAndGet() == 2) {
            assertDoesNotThrow(
                () -> afterMeasuring ? kubo.run("block", "rm", child) : kubo.run("repo", "gc"));
          }
          return false;
        });
    added("format=car", new Multipart().file("a", car(root)));
    assertTrue(checks.get() > 2);
    assertEquals(List.of(root), kubo.pins());
    assertTrue(kubo.hasBlock(child));
  }

  /// Runs a garbage collection before each measurement of a root.
  private void collectBeforeEachPin(String root) {
    deny(
        path -> {
          if (path.endsWith(root)) {
            assertDoesNotThrow(() -> kubo.run("repo", "gc"));
          }
          return false;
        });
  }

  @Test
  void add_duringRepeatedCollections_pinsAsItStoresAgain() throws IOException {
    byte[] content = random(300_001);
    String root = kubo.add(content, "--only-hash");
    collectBeforeEachPin(root);

    added("", new Multipart().file("a", content));

    assertEquals(List.of(root), kubo.pins());
    assertArrayEquals(content, kubo.pipe(new byte[0], "--offline", "cat", root));
    cluster.ask("DELETE", "/pins/" + root);
    cluster.cleanUpUploads();
    assertEquals(List.of(), kubo.pins());
  }

  @Test
  void add_storedAgainAfterACollection_keepsAManualPin() throws IOException {
    byte[] content = random(300_002);
    String root = kubo.add(content);
    kubo.run("pin", "add", "--name=mine", "-r=false", root);
    String before = kubo.run("pin", "ls", "--names");
    collectBeforeEachPin(root);

    assertEquals(503, cluster.add("", new Multipart().file("a", content)).status());

    cluster.cleanUpUploads();
    assertEquals(before, kubo.run("pin", "ls", "--names"));
    kubo.run("pin", "rm", root);
  }

  @Test
  void addFolder_collectionBetweenItsFiles_storesItAgain() throws IOException {
    byte[] content = "x".repeat(100).getBytes(UTF_8);
    String first = kubo.add(content, "--only-hash");
    // The daemon reads a few kilobytes ahead.
    byte[] last = new byte[20_000];
    last[last.length - 1] = (byte) 0xA7;
    AtomicInteger collections = new AtomicInteger();
    DaemonRelay.Tap collectBeforeTheLastByte =
        (chunk, _, daemon) -> {
          int at = collections.get() == 0 ? chunk.indexOf(0xA7) : -1;
          daemon.write(chunk.substring(0, Math.max(0, at)).getBytes(ISO_8859_1));
          if (at >= 0) {
            for (int polls = 0; !kubo.hasBlock(first); polls++) {
              assertTrue(polls < 500, "the first file was not stored");
              LockSupport.parkNanos(20_000_000);
            }
            kubo.run("repo", "gc");
            collections.incrementAndGet();
          }
          daemon.write(chunk.substring(Math.max(0, at)).getBytes(ISO_8859_1));
        };
    try (DaemonRelay relay = new DaemonRelay(kubo.api(), collectBeforeTheLastByte)) {
      cluster.close();
      cluster = new TestCluster(directory.resolve("relayed"), relay.api());
      cluster.live("peer-1", "ipfs-1");

      List<JsonObject> items =
          added("wrap-with-directory=true", new Multipart().file("a", content).file("b", last));

      String root = texts(items, "cid").getLast();
      assertEquals(1, collections.get());
      assertEquals(List.of("a", "b", ""), texts(items, "name"));
      assertEquals(List.of(root), kubo.pins());
      assertArrayEquals(content, kubo.pipe(new byte[0], "--offline", "cat", root + "/a"));
    }
  }

  // ---- admission

  private void assertRejected(int status, String text, String query, Multipart body)
      throws IOException {
    List<String> before = cluster.pinned();
    MemoryTransport response = cluster.add(query, body);
    assertEquals(status, response.status(), response::body);
    assertTrue(response.body().contains(text), response::body);
    cluster.cleanUpUploads();
    assertEquals(before, cluster.pinned());
    assertEquals(before, kubo.pins());
    assertEquals(0, cluster.spool.usedBytes());
  }

  @Test
  void add_withADeniedFileBelowTheRoot_isRejected() throws IOException {
    String denied = kubo.add(random(35));
    byte[] car = car(kubo.add(random(35), "-w", "--stdin-name=a"));
    deny(path -> path.endsWith(denied));
    assertRejected(
        400, "denied", "wrap-with-directory=true", Multipart.of("good").file("a", random(35)));
    assertRejected(400, "denied", "format=car", new Multipart().file("whole", car));
    // The daemon still has the blocks, so a bare header is a complete upload.
    assertRejected(
        400,
        "denied",
        "format=car",
        new Multipart().file("header", Arrays.copyOf(car, car[0] + 1)));
  }

  @Test
  void add_ofMoreFilesThanThePinQuota_pinsNone() throws IOException {
    cluster.owners.create("cluster", new Quota(2, 0));
    assertRejected(403, "quota", "", Multipart.of("1", "2", "3", "4"));
  }

  @Test
  void add_underAByteQuota_countsTheDagBeforeTheResponse() throws IOException {
    Owner owner = cluster.owners.ensure("cluster");
    cluster.services.byteQuotas().set(owner, 500_000);
    String root =
        texts(added("cid-version=1", new Multipart().file("a", random(300_000))), "cid").getLast();
    assertEquals(
        200_000L - kubo.pipe(new byte[0], "block", "get", root).length,
        cluster.services.byteQuotas().remaining(owner));
    assertRejected(403, "byte quota", "", new Multipart().file("b", random(300_001)));
    byte[] car = car(kubo.add(random(300_002)));
    assertRejected(
        403,
        "byte quota",
        "format=car",
        new Multipart().file("header", Arrays.copyOf(car, car[0] + 1)));
  }

  @Test
  void add_ofPinnedContent_changesOnlyTheGivenSettings() {
    Cid cid =
        Cid.parse(
            texts(added("name=first&replication=1&meta-a=b", Multipart.of("again")), "cid")
                .getLast());
    PinSpec before = Objects.requireNonNull(cluster.store.pin(cid)).spec();
    added("name=second", Multipart.of("again"));
    assertEquals(
        before.toBuilder().name("second").build(),
        Objects.requireNonNull(cluster.store.pin(cid)).spec());
  }

  @Test
  void add_pastASizeLimit_isRejected() throws IOException {
    assertRejected(400, "file name", "", new Multipart().file("n".repeat(60_000), random(1)));
    assertRejected(400, "headers", "", new Multipart().file("n".repeat(100_000), random(1)));
    assertRejected(400, "ipfs.spool-bytes", "", new Multipart().file("a", new byte[7 << 20]));
    Multipart names = new Multipart();
    for (int i = 0; i < 140; i++) {
      names.file(i + "n".repeat(8_000), random(1));
    }
    assertRejected(400, "names of all roots", "no-pin=true", names);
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
  void add_failingAfterTheFirstFile_reportsTheErrorInTheStatus() {
    MemoryTransport response =
        cluster.send(new Multipart().file("a/1", random(1)).unfinished("/add").finish());
    assertClientMistake(response);
    assertTrue(response.body().contains("multipart"), response::body);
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
