package dev.pinfold.fleet.world;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.ProblemException;
import dev.pinfold.contentbackup.ContentBackup;
import dev.pinfold.contentbackup.archive.ArchiveOptions;
import dev.pinfold.contentbackup.archive.ArchivedPin;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.contentbackup.archive.ContentOwners;
import dev.pinfold.contentbackup.archive.Coverage;
import dev.pinfold.fleet.kubo.Block;
import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.runtime.SimulatedProcess;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.service.Services;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Runs the content backup on each server, with the invariants `backup`, `backup-owner` and
/// `backlog`.
final class ContentBackups {
  /// Splits most DAGs.
  private static final int SEGMENT_BYTES = 512;

  /// No run lasts this long.
  private static final Duration ENDLESS = Duration.ofDays(1);

  /// The time in which the writes end that began before the target vanished.
  private static final long WRITE = 10 * Scheduler.SECOND;

  final MemoryTarget target;

  /// The hosts that corrupt the raw blocks in their exports.
  final Set<String> forgers = new HashSet<>();

  final Strangers strangers;

  private final World world;
  private final SortedMap<String, ContentArchive> archives = new TreeMap<>();

  /// The content that was reported as backed up, and must still be restorable.
  private final Set<Block> promised = new LinkedHashSet<>();

  /// The content whose objects a step may have damaged.
  private final Set<Block> damaged = new HashSet<>();

  private long vanishedAt;

  /// Until this time, the index may list objects that were written while the share was unmounted.
  private long doubtfulUntil;

  ContentBackups(World world) {
    this.world = world;
    this.strangers = new Strangers(world);
    this.target = new MemoryTarget(world);
  }

  void start(SimulatedProcess process, Services services) {
    if (world.settings.contentKept().isZero()) {
      return;
    }
    ContentArchive archive =
        new ContentArchive(
            target,
            null,
            services,
            new ArchiveOptions(
                "cluster",
                process.name(),
                new Coverage(Set.of()),
                world.settings.contentKept(),
                1 << 10,
                Duration.ZERO,
                SEGMENT_BYTES,
                Path.of(System.getProperty("java.io.tmpdir")),
                new MemoryPool(1 << 28),
                Runnable::run,
                world.scheduler.random()));
    archives.put(process.name(), archive);
    ContentBackup backup =
        new ContentBackup(services, archive, new ContentBackup.Settings(100, "operator"));
    process.start(() -> repeat(archive::step));
    process.start(() -> repeat(backup::step));
  }

  private void repeat(BooleanSupplier step) {
    while (true) {
      try {
        if (step.getAsBoolean()) {
          world.scheduler.delay();
          continue;
        }
      } catch (ProblemException e) {
        world.scheduler.trace(() -> "content backup failed: " + e.getMessage());
      }
      world.scheduler.sleep(2 * Scheduler.SECOND);
    }
  }

  byte[] outgoing(Host host, byte[] export) {
    String bytes = MemoryTarget.text(export);
    for (Block block : Contents.BLOCKS) {
      if (forgers.contains(host.name) && block.cid().codec() == Cid.RAW) {
        bytes = MemoryTarget.corrupt(bytes, block);
      }
    }
    return bytes.getBytes(ISO_8859_1);
  }

  void damage(Block block) {
    target.corrupt(block);
    Contents.TARGETS.stream().filter(root -> root.dag().contains(block)).forEach(damaged::add);
  }

  /// Empties the target, if the servers know that it has content.
  void vanish() {
    check();
    if (target.isMounted()
        && promised.stream().anyMatch(root -> isWanted(root) && isReported(root))) {
      target.unmount();
      vanishedAt = world.scheduler.now();
      doubtfulUntil = Scheduler.FOREVER;
    }
  }

  /// Brings a vanished target back.
  void reappear() {
    if (!target.isMounted()) {
      check();
      target.mount();
      doubtfulUntil =
          target.writtenAt < vanishedAt ? 0 : world.scheduler.now() + 2 * Safety.DETECTION;
    }
  }

  /// Gives a vanished backup up, and starts a new one as soon as the first server reports the loss.
  void startNew() {
    if (target.isMounted() || target.down || world.servers.holdsUnpins) {
      return;
    }
    ContentArchive archive = archives.firstEntry().getValue();
    long deadline = world.scheduler.now() + Safety.DETECTION;
    while (!world.servers.call(_ -> archive.status().missing())) {
      if (world.scheduler.now() > deadline) {
        throw new Violation("vanished", "the target is empty, and no server reports it");
      }
      world.scheduler.sleep(Scheduler.SECOND);
    }
    check();
    world.servers.call(services -> services.work().restoreMark().declareReplacement());
    target.abandonShare();
    promised.clear();
    world.servers.call(_ -> {
      archive.startNew();
      return true;
    });
    doubtfulUntil = 0;
  }

  void review() {
    archives.values().forEach(ContentArchive::review);
  }

  void endFaults() {
    target.down = false;
    reappear();
    forgers.clear();
    if (!archives.isEmpty()) {
      world.servers.call(services -> services.work().restoreMark().declareReplacement());
    }
  }

  private boolean isReported(Block root) {
    ContentArchive archive = archives.firstEntry().getValue();
    ArchivedPin copy = archive.isReady() ? archive.lookup(root.cid()) : null;
    return copy != null
        && !copy.damaged()
        && copy.covers(root.direct() ? PinMode.DIRECT : PinMode.RECURSIVE);
  }

  private boolean isWanted(Block root) {
    return world.convergence.active(root).anyMatch(request -> request.root().equals(root));
  }

  private boolean isStored(Block root) {
    return root.dag().stream().allMatch(target::has);
  }

  void check() {
    if (archives.isEmpty()) {
      return;
    }
    if (!target.isMounted() && target.writtenAt > vanishedAt + WRITE) {
      throw new Violation("vanished", "a server writes to the target in place of the backup");
    }
    boolean expires = world.settings.contentKept().compareTo(ENDLESS) < 0;
    for (Block root : Contents.TARGETS) {
      if (world.takedowns.denies(root.cid())
          || damaged.contains(root)
          || (expires && !isWanted(root))) {
        promised.remove(root);
      } else if (world.scheduler.now() >= doubtfulUntil && isReported(root)) {
        promised.add(root);
      }
      require(
          !promised.contains(root) || isStored(root),
          "backup",
          root,
          "was reported as backed up, but the target lacks a block");
    }
  }

  /// Returns whether the backup counts as a source.
  boolean provides(Block root) {
    return promised.contains(root) && target.isMounted() && owners(root).anyMatch(recorded(root));
  }

  private Stream<String> owners(Block root) {
    return world
        .convergence
        .active(root)
        .filter(request -> request.root().equals(root))
        .map(Clients.Accepted::owner);
  }

  private Predicate<String> recorded(Block root) {
    ContentOwners owners = archives.firstEntry().getValue().owners(root.cid());
    return owner -> owners.includes(owner, root.direct() ? PinMode.DIRECT : PinMode.RECURSIVE);
  }

  void checkFinished(Block root) {
    if (!archives.isEmpty()
        && isWanted(root)
        && world.convergence.copies(root).stream().anyMatch(host -> canExport(host, root))) {
      require(isReported(root) && isStored(root), "backlog", root, "is not backed up");
      require(owners(root).allMatch(recorded(root)), "backlog", root, "has an unrecorded owner");
    }
  }

  private boolean canExport(Host host, Block root) {
    Placement placement = world.servers.placement(host.name, root);
    return placement != null && placement.status() == PlacementStatus.PINNED;
  }

  /// Waits, and then requires a copy of backed-up content, without any help from the operator.
  void awaitRestore(Block root, long nanos) {
    world.scheduler.sleep(nanos);
    require(
        !promised.contains(root)
            || !target.isMounted()
            || !isWanted(root)
            || !world.convergence.copies(root).isEmpty(),
        "backup",
        root,
        "was not restored in time");
  }

  private void require(boolean condition, String invariant, Block root, String problem) {
    if (!condition) {
      throw new Violation(invariant, root + " " + problem + ". " + world.describe(root));
    }
  }
}
