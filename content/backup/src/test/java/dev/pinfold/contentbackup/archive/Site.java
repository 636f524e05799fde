package dev.pinfold.contentbackup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.documents.Database;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinSpec;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.documents.DocumentPinStore;
import dev.pinfold.pins.documents.DocumentRegistry;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.ContentFilter;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Quota;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.service.ServiceSettings;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.testkit.SettableClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A server with an embedded store and an archive, whose time a test controls. Sites in one
/// directory share the target.
final class Site implements AutoCloseable, ContentFilter {
  static final int KEEP_SECONDS = 200;
  static final Duration VERIFY_EVERY = Duration.ofSeconds(50);

  final SettableClock clock = new SettableClock(Instant.parse("2026-01-01T00:00:00Z"));
  final MemoryPool memory = new MemoryPool(1 << 20);
  final Set<Cid> denied = new HashSet<>();
  final Path root;
  final FaultyTarget target;
  final Services services;
  ContentArchive archive;

  final ArchiveOptions options;
  private final byte @Nullable [] key;
  final Owner owner;

  Site(Path directory) {
    this(directory, "first", "cluster", null);
  }

  Site(Path directory, String name, String identity, byte @Nullable [] key) {
    this.key = key;
    root = directory.resolve("backup");
    target = new FaultyTarget(root);
    Database database = Database.open(directory.resolve(name));
    services =
        Services.over(
            new DocumentPinStore(database, new PinRules(RetryPolicy.DEFAULT), clock),
            new DocumentRegistry(database),
            ReadCache.NONE,
            ServiceSettings.DEFAULT,
            Duration.ofDays(1),
            clock,
            new SecureRandom());
    services.pins().filter(this);
    services.peers().defineClasses(Map.of("excluded", new StorageClass(Map.of(), 0, 0, null)));
    owner = services.owners().create("owner", Quota.UNLIMITED);
    options =
        new ArchiveOptions(
            identity,
            name,
            new Coverage(Set.of("excluded")),
            Duration.ofSeconds(KEEP_SECONDS),
            1 << 20,
            VERIFY_EVERY,
            4_096,
            directory.resolve("scratch"),
            memory,
            Runnable::run,
            new SplittableRandom(name.hashCode()));
    archive = new ContentArchive(target, key, services, options);
  }

  /// Starts another server on the store, without closing the previous one.
  void restart() {
    archive = new ContentArchive(target, key, services, options);
    settle();
  }

  void markRestored(RestoreMark.Role role) {
    RestoreMark.set(services.registry(), clock.instant(), role);
    services.work().restoreMark().reload();
    restart();
  }

  void settle() {
    for (int steps = 0; archive.step(); steps++) {
      assertTrue(steps < 1_000, "the maintenance does not come to rest");
    }
  }

  void run(int seconds) {
    for (int passed = 0; passed < seconds; passed += 25) {
      clock.advance(Duration.ofSeconds(25));
      settle();
    }
  }

  void pin(Cid cid) {
    services.pins().want(owner, Wish.of(cid, PinSpec.DEFAULT, true));
  }

  void unpin(SampleDag dag) {
    services.pins().release(owner, dag.root());
  }

  void takeDown(SampleDag dag) {
    denied.add(dag.root());
    unpin(dag);
    archive.review();
  }

  /// Pins DAGs and exports them in one request.
  void backUp(SampleDag... dags) {
    settle();
    try (PackWriter writer = archive.writer()) {
      for (SampleDag dag : dags) {
        pin(dag.root());
        assertEquals("", dag.addTo(writer).reason());
      }
      writer.commit();
    }
  }

  ArchivedPin copyOf(SampleDag dag) {
    return Objects.requireNonNull(archive.lookup(dag.root()));
  }

  Set<Cid> read(Cid cid) throws IOException {
    Set<Cid> blocks = new HashSet<>();
    for (int segment = 0; ; segment++) {
      byte[] car = archive.read(cid, segment);
      if (car == null) {
        return blocks;
      }
      blocks.addAll(SampleDag.intactBlocks(car));
    }
  }

  void assertReadable(SampleDag... dags) throws IOException {
    for (SampleDag dag : dags) {
      assertEquals(dag.blocks().keySet(), read(dag.root()));
    }
  }

  /// Checks that the files on the disk have exactly the blocks of these DAGs, and that the server
  /// can read them.
  void assertStored(SampleDag... dags) throws IOException {
    List<Cid> found = new ArrayList<>();
    for (Path file : files(".car")) {
      found.addAll(SampleDag.intactBlocks(Files.readAllBytes(file)));
    }
    assertEquals(
        Arrays.stream(dags).flatMap(dag -> dag.blocks().keySet().stream()).sorted().toList(),
        found.stream().sorted().toList());
    assertReadable(dags);
  }

  List<Path> files(String suffix) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
    }
  }

  static void flipLastByte(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);
  }

  @Override
  public @Nullable Problem rejection(Cid cid) {
    return denied.contains(cid) ? Problem.of(Problem.Kind.INVALID, "cid_denied", "denied") : null;
  }

  @Override
  public @Nullable Problem rejection(String path) {
    return null;
  }

  @Override
  public void close() {
    services.store().close();
    assertEquals(0, memory.reserved());
  }
}
