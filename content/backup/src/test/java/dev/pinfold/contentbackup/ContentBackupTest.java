package dev.pinfold.contentbackup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Sha256;
import dev.pinfold.content.car.CarBlocks;
import dev.pinfold.contentbackup.archive.ArchiveOptions;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.contentbackup.archive.Coverage;
import dev.pinfold.documents.Database;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Peer;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import dev.pinfold.pins.testkit.SettableClock;
import dev.pinfold.pins.work.BackupTransfers;
import dev.pinfold.pins.work.BackupTransfers.Export;
import dev.pinfold.pins.work.BackupTransfers.Report;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Acts as the agents of two peers. The fleet simulation tests the real agents and the restores.
class ContentBackupTest {
  private static final List<String> PEERS = List.of("p1", "p2");
  private static final int BLOCK_BYTES = 1_000;

  private record Offer(String peer, Export export) {}

  /// Has no space for a file of half a segment.
  private record SmallTarget(Target files) implements Target {
    @Override
    public void put(String name, byte[] bytes) throws IOException {
      if (bytes.length > 1 << 19) {
        throw new IOException("No space left on device");
      }
      files.put(name, bytes);
    }

    @Override
    public boolean putIfAbsent(String name, byte[] bytes) throws IOException {
      return files.putIfAbsent(name, bytes);
    }

    @Override
    public byte @Nullable [] get(String name) throws IOException {
      return files.get(name);
    }

    @Override
    public SortedMap<String, Long> list(String folder) throws IOException {
      return files.list(folder);
    }

    @Override
    public void delete(List<String> names) throws IOException {
      files.delete(names);
    }

    @Override
    public String location() {
      return files.location();
    }

    @Override
    public void close() {
      files.close();
    }
  }

  @TempDir Path directory;

  private int blockBytes = BLOCK_BYTES;

  private final SettableClock clock = new SettableClock(Instant.parse("2026-03-01T12:00:00Z"));
  private final Map<Cid, byte[]> blocks = new HashMap<>();
  private final Map<String, Report> reports = new HashMap<>();
  private Services services;
  private Owner owner;
  private ContentArchive archive;
  private ContentBackup backup;

  @BeforeEach
  void open() throws IOException {
    Database database = Database.open(directory.resolve("pins"));
    services =
        Services.over(
            new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock),
            new DocumentRegistry(database),
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    services.peers().defineClasses(Map.of("scratch", new StorageClass(Map.of(), 0, 0, null)));
    owner = services.owners().create("alice", Quota.UNLIMITED);
    archive =
        new ContentArchive(
            new SmallTarget(
                new DirectoryTarget(Files.createDirectory(directory.resolve("backup")))),
            null,
            services,
            new ArchiveOptions(
                "cluster",
                "server",
                new Coverage(Set.of("scratch")),
                Duration.ofDays(1),
                0,
                Duration.ZERO,
                1 << 20,
                directory,
                new MemoryPool(1 << 26),
                Runnable::run,
                new SplittableRandom(1)));
    while (!archive.isReady()) {
      archive.step();
    }
    PEERS.forEach(peer -> reports.put(peer, new Report("", "")));
    heartbeats();
    start(0);
  }

  @AfterEach
  void close() {
    services.store().close();
  }

  @Test
  void steadyStreamOfSmallPinsIsExportedOnceInOneRequest() {
    List<Offer> offers = new ArrayList<>(run(1));
    for (int second = 0; second < 10; second++) {
      pin(3);
      offers.addAll(run(1));
    }
    assertEquals(30, backup.backlog().pins());
    assertEquals(30 * BLOCK_BYTES, backup.backlog().bytes());
    offers.addAll(run(10));

    assertEquals(
        List.of(blocks.keySet()),
        offers.stream().map(each -> each.export().pins().keySet()).toList());
    assertEquals(0, backup.backlog().pins());
    assertNull(backup.backlog().oldest());
  }

  @Test
  void backfillKeepsItsRateAndDelaysNoNewPin() {
    pin(6);
    clock.advance(Duration.ofSeconds(1));
    start(BLOCK_BYTES / 10);
    run(15);
    assertEquals(2, backup.exportedPins());

    Cid fresh = pin(1);
    run(5);
    assertNotNull(archive.lookup(fresh));
    run(45);
    assertEquals(7, backup.exportedPins());
  }

  @Test
  void pinOfAnExcludedClassIsExportedOnlyWithAnotherRequest() {
    services.classes().set(owner.number(), "scratch", null);
    Cid cid = pin(1);
    assertEquals(List.of(), run(10));

    services
        .pins()
        .want(
            services.owners().create("bob", Quota.UNLIMITED), Wish.of(cid, PinSpec.DEFAULT, true));
    run(10);
    assertNotNull(archive.lookup(cid));
  }

  @ParameterizedTest
  @ValueSource(strings = {"corrupt", "truncated", "invalid frame", "reported", "stalled"})
  void failedExportGoesToAnotherHolder(String fault) {
    Cid cid = pin(1);
    Offer first = awaitOffer();
    switch (fault) {
      case "corrupt" -> send(first, frame(cid, new byte[BLOCK_BYTES]));
      case "truncated" -> send(first, Arrays.copyOf(body(first), BLOCK_BYTES));
      case "invalid frame" -> send(first, new byte[] {-128, 0, 0, 0});
      case "reported" -> reports.put(first.peer(), new Report(first.export().id(), "reset"));
      default -> {}
    }
    Offer second = awaitOffer();
    assertNull(archive.lookup(cid));
    assertNotNull(backup.backlog().lastError());
    assertNotEquals(first.peer(), second.peer());
    assertThrows(ProblemException.class, () -> send(first, body(first)));
    assertThrows(
        ProblemException.class, () -> send(new Offer(first.peer(), second.export()), body(second)));

    send(second, body(second));
    run(1);
    assertNotNull(archive.lookup(cid));
    assertNull(backup.backlog().lastError());
  }

  @Test
  void unsupportedCodecLeavesTheBacklog() {
    long gitRaw = 0x78;
    pin(1, gitRaw, 2);

    assertEquals(1, run(20).size());
    assertEquals(0, backup.backlog().pins());
    assertEquals(1, backup.backlog().unverifiable());
    assertNull(backup.backlog().oldest());
    assertTrue(String.valueOf(backup.backlog().unverifiableReason()).contains("codec 0x78"));
  }

  /// The first size fails while its pin is written, and the second only in the shared pack.
  @ParameterizedTest
  @ValueSource(ints = {2 << 20, 3 << 18})
  void pinThatDoesNotFitKeepsNoOtherOutOfTheBackup(int bytes) {
    blockBytes = bytes;
    Cid large = pin(1);
    blockBytes = BLOCK_BYTES;
    pin(7);
    for (int second = 0; second < 120; second++) {
      for (Offer offer : tick()) {
        if (offer.export().pins().containsKey(large)) {
          assertThrows(ProblemException.class, () -> send(offer, body(offer)));
        } else {
          send(offer, body(offer));
        }
      }
    }
    assertEquals(
        List.of(large),
        blocks.keySet().stream().filter(cid -> archive.lookup(cid) == null).toList());
    assertTrue(String.valueOf(backup.backlog().writeError()).startsWith(large.toString()));

    Cid later = pin(1);
    Offer next =
        Stream.generate(this::awaitOffer)
            .limit(2)
            .filter(offer -> offer.export().pins().containsKey(later))
            .findFirst()
            .orElseThrow();
    assertEquals(Set.of(later), next.export().pins().keySet());
  }

  @Test
  void pinWaitsUntilAHolderHasAnAgentThatCanExport() {
    reports.clear();
    Cid cid = pin(1);
    run(5);
    assertEquals(1, backup.backlog().withoutExporter());

    reports.put("p2", new Report("", ""));
    run(5);
    assertNotNull(archive.lookup(cid));
  }

  @Test
  void anotherServerCompletesARunningExport() {
    pin(1);
    Offer offer = awaitOffer();
    ContentBackup former = backup;
    start(0);
    assertEquals(List.of(), run(10));
    send(offer, body(offer));
    assertEquals(List.of(), run(10));

    former.step();
    assertEquals(0, backup.backlog().pins());
    assertEquals(0, former.backlog().pins());
  }

  @Test
  void peerCanReadOnlyAPinThatItHasToFetch() {
    Cid cid = pin(1, Cid.RAW, 1);
    String holder = run(10).getFirst().peer();
    String other = PEERS.get(1 - PEERS.indexOf(holder));
    assertThrows(ProblemException.class, () -> transfers().read(holder, cid, 0, _ -> {}));

    services.work().verify(List.of(new Command.Verify(cid, holder, false)));
    assertThrows(ProblemException.class, () -> transfers().read(other, cid, 0, _ -> {}));
    assertArrayEquals(
        blocks.get(cid),
        CarBlocks.select(transfers().read(holder, cid, 0, _ -> {}).car(), _ -> true).get(cid));
  }

  @Test
  void unpinnedContent_isRestoredOnlyForItsOwnersOrTheOperator() {
    Cid cid = pin(1, Cid.RAW, 1);
    run(10);
    // Carol joins after the export, while a peer has the content.
    want("carol", cid);
    run(2);
    release("alice", cid);
    release("carol", cid);

    want("bob", cid);
    run(2);
    assertFalse(isOffered(cid));
    for (String entitled : List.of("alice", "carol", "cluster")) {
      want(entitled, cid);
      assertTrue(isOffered(cid), entitled);
      release(entitled, cid);
      assertFalse(isOffered(cid), entitled);
    }
  }

  @Test
  void rebuiltIndex_hasTheOwnersOfTheManifests() {
    Cid cid = pin(1, Cid.RAW, 1);
    run(10);
    release("alice", cid);
    for (RecordKind kind :
        List.of(RecordKind.CONTENT_INDEX, RecordKind.CONTENT_PACKS, RecordKind.CONTENT_ARCHIVE)) {
      kind.forEach(services.registry(), (id, _) -> kind.remove(services.registry(), id));
    }
    run(60);

    want("bob", cid);
    assertFalse(isOffered(cid));
    want("alice", cid);
    assertTrue(isOffered(cid));
  }

  private void want(String name, Cid cid) {
    PinSpec spec = PinSpec.DEFAULT.toBuilder().replication(1, 1).build();
    services.pins().want(services.owners().ensure(name), Wish.of(cid, spec, true));
  }

  private void release(String name, Cid cid) {
    services.pins().release(services.owners().require(name), List.of(Withdrawal.of(cid)));
  }

  /// Returns whether an allocated peer can read the pin from the backup.
  private boolean isOffered(Cid cid) {
    Pin pin = Objects.requireNonNull(services.store().pin(cid));
    String peer = pin.allocations().getFirst();
    if (transfers().source(peer, pin) == BackupTransfers.Source.NONE) {
      assertThrows(ProblemException.class, () -> transfers().read(peer, cid, 0, _ -> {}));
      return false;
    }
    return CarBlocks.select(transfers().read(peer, cid, 0, _ -> {}).car(), _ -> true)
        .containsKey(cid);
  }

  private void start(long rate) {
    backup = new ContentBackup(services, archive, new ContentBackup.Settings(rate, "cluster"));
  }

  private BackupTransfers transfers() {
    return Objects.requireNonNull(services.work().backup());
  }

  private Cid pin(int count) {
    return pin(count, Cid.RAW, 2);
  }

  /// Pins new blocks on their peers, and returns the last one.
  private Cid pin(int count, long codec, int factor) {
    List<Command.Acknowledge> pinned = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] data = Arrays.copyOf(("block " + blocks.size()).getBytes(UTF_8), blockBytes);
      Cid cid = Cid.v1(codec, Multihash.of(Multihash.SHA2_256, Sha256.of(data)));
      blocks.put(cid, data);
      PinSpec spec = PinSpec.DEFAULT.toBuilder().replication(factor, factor).build();
      Objects.requireNonNull(services.pins().want(owner, Wish.of(cid, spec, true)).pin())
          .placements()
          .forEach((peer, placement) ->
              pinned.add(
                  new Command.Acknowledge(
                      cid, peer, placement.epoch(), Command.Observation.PINNED, "", BLOCK_BYTES)));
    }
    services.work().acknowledge(pinned);
    return pinned.getLast().cid();
  }

  private void heartbeats() {
    for (String peer : PEERS) {
      services
          .work()
          .heartbeat(
              new Peer(
                  peer,
                  peer,
                  peer,
                  List.of(),
                  "",
                  1 << 30,
                  0,
                  Map.of(),
                  "1",
                  clock.instant(),
                  clock.instant()),
              "session");
    }
  }

  /// Lets a second pass, and returns the exports that were handed out.
  private List<Offer> tick() {
    clock.advance(Duration.ofSeconds(1));
    heartbeats();
    archive.step();
    backup.step();
    List<Offer> offers = new ArrayList<>();
    for (String peer : PEERS) {
      Export export = transfers().heartbeat(peer, reports.get(peer));
      if (export != null) {
        reports.put(peer, new Report(export.id(), ""));
        offers.add(new Offer(peer, export));
      }
    }
    return offers;
  }

  private Offer awaitOffer() {
    return Stream.generate(this::tick).limit(200).flatMap(List::stream).findFirst().orElseThrow();
  }

  /// Completes and returns all exports of a period.
  private List<Offer> run(int seconds) {
    List<Offer> all = new ArrayList<>();
    for (int i = 0; i < seconds; i++) {
      for (Offer offer : tick()) {
        send(offer, body(offer));
        all.add(offer);
      }
    }
    return all;
  }

  private void send(Offer offer, byte[] body) {
    transfers().receive(offer.peer(), offer.export().id(), new ByteArrayInputStream(body));
  }

  private byte[] body(Offer offer) {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    offer
        .export()
        .pins()
        .keySet()
        .forEach(cid -> body.writeBytes(frame(cid, Objects.requireNonNull(blocks.get(cid)))));
    return body.toByteArray();
  }

  private static byte[] frame(Cid cid, byte[] data) {
    byte[] car = CarBlocks.single(cid, data);
    return ByteBuffer.allocate(car.length + 2 * Integer.BYTES).putInt(car.length).put(car).array();
  }
}
