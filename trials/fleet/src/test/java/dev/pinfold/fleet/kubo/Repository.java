package dev.pinfold.fleet.kubo;

import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// A daemon's disk. Pins are durable at once, and blocks after a sync or the kernel's writeback.
public final class Repository {
  public static final long LARGE = 10_000_000_000L;
  private static final long WRITEBACK = 30 * Scheduler.SECOND;

  /// The file of one block.
  ///
  /// @param intact whether the data matches the block's hash
  /// @param undetected whether it was corrupted without an outage, and no agent has read it since
  public record BlockFile(
      byte[] data, boolean intact, boolean readable, boolean undetected, long durableAt) {}

  /// The targets of the recursive and direct pins.
  public final Set<Block> pins = new LinkedHashSet<>();

  /// The pinned inline nodes, each with the one block that it keeps.
  public final Map<Cid, Block> guards = new LinkedHashMap<>();

  /// The names of the pins. An entry has no meaning while its CID is not pinned.
  public final Map<Cid, String> pinNames = new LinkedHashMap<>();

  /// The pinned inline nodes of collections and uploads, each with the hashes of the blocks that it
  /// keeps.
  public final Map<Cid, List<Multihash>> collectionGuards = new LinkedHashMap<>();

  public final Map<Multihash, BlockFile> files = new LinkedHashMap<>();

  /// The size of the file system.
  public long size = LARGE;

  /// The bytes that other programs use on the file system.
  public long foreignBytes;

  /// Kubo reports this limit, and does not enforce it.
  public long storageMax = LARGE;

  /// Whether a write has ever failed for lack of space.
  public boolean wasFull;

  /// Whether the file system with the block files rejects writes.
  public boolean blocksReadOnly;

  /// Whether the file system with the pin database rejects writes.
  public boolean pinsReadOnly;

  private final Scheduler scheduler;

  Repository(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  public long usedBytes() {
    return files.values().stream().mapToLong(file -> file.data.length).sum();
  }

  public long freeBytes() {
    return Math.max(0, size - foreignBytes - usedBytes());
  }

  public @Nullable BlockFile file(Block block) {
    return files.get(block.cid().multihash());
  }

  public boolean isIntact(Block block) {
    return file(block) != null && file(block).intact;
  }

  public boolean isFlipped(Block block) {
    return file(block) != null && !file(block).intact && file(block).data.length > 0;
  }

  /// A recursive pin also satisfies a direct one.
  public boolean isPinned(Block root) {
    return pins.contains(root) || pins.contains(root.whole());
  }

  /// Returns whether a root is pinned and all its blocks are intact.
  public boolean hasCopy(Block root) {
    return isPinned(root) && root.dag().stream().allMatch(this::isIntact);
  }

  void write(Multihash hash, byte[] data) {
    BlockFile old = files.get(hash);
    if (old != null && old.intact && old.readable) {
      return;
    }
    requireWritableBlocks();
    if (data.length > freeBytes()) {
      wasFull = true;
      throw new KuboError("write blocks/.temp: no space left on device");
    }
    files.put(hash, new BlockFile(data, true, true, false, scheduler.now() + WRITEBACK));
  }

  void requireWritableBlocks() {
    if (blocksReadOnly) {
      throw new KuboError("open blocks/.temp: read-only file system");
    }
  }

  void requireWritablePins() {
    if (pinsReadOnly) {
      throw new KuboError("write datastore/000001.log: read-only file system");
    }
  }

  /// Returns a synced copy of the pins and the intact block files.
  public Repository image() {
    Repository image = new Repository(scheduler);
    image.restore(this);
    image.files.values().removeIf(file -> !file.intact || !file.readable);
    image.sync();
    return image;
  }

  /// Replaces the pins and the block files with those of an image.
  public void restore(Repository image) {
    pins.clear();
    pins.addAll(image.pins);
    guards.clear();
    guards.putAll(image.guards);
    pinNames.clear();
    pinNames.putAll(image.pinNames);
    collectionGuards.clear();
    collectionGuards.putAll(image.collectionGuards);
    files.clear();
    files.putAll(image.files);
  }

  /// Creates a pin that was made by hand and has since lost one block.
  public void pinWithout(Block root, Block lost) {
    root.dag().forEach(block -> write(block.cid().multihash(), block.data()));
    files.remove(lost.cid().multihash());
    pinNames.remove(root.cid());
    pins.add(root);
  }

  public void sync() {
    files.replaceAll(
        (_, file) -> new BlockFile(file.data, file.intact, file.readable, file.undetected, 0));
  }

  /// Loses unsynced blocks. Each one survives, disappears or becomes an empty file.
  public void losePower() {
    for (Multihash hash : List.copyOf(files.keySet())) {
      BlockFile file = files.get(hash);
      if (file.durableAt > scheduler.now() && file.data.length > 0) {
        switch (scheduler.random().nextInt(3)) {
          case 0 -> files.remove(hash);
          case 1 -> files.put(hash, new BlockFile(new byte[0], false, true, false, 0));
          default -> {}
        }
      }
    }
    sync();
  }

  public void flipBit(Block block) {
    if (isIntact(block)) {
      byte[] data = block.data().clone();
      data[data.length - 1] ^= 1;
      files.compute(
          block.cid().multihash(),
          (_, file) -> new BlockFile(data, false, file.readable, true, file.durableAt));
    }
  }

  public void setReadable(Block block, boolean readable) {
    files.computeIfPresent(
        block.cid().multihash(),
        (_, file) ->
            new BlockFile(file.data, file.intact, readable, file.undetected, file.durableAt));
  }

  void markDetected(Multihash hash) {
    files.computeIfPresent(
        hash,
        (_, file) -> new BlockFile(file.data, file.intact, file.readable, false, file.durableAt));
  }

  /// Describes the state of each block of a DAG.
  public String describe(Block root) {
    StringJoiner text =
        new StringJoiner(", ")
            .add(
                isPinned(root.whole())
                    ? "pinned"
                    : isPinned(root.alone()) ? "pinned directly" : "not pinned");
    if (root.dag().stream().allMatch(block -> file(block) == null)) {
      return text.add("no blocks").toString();
    }
    for (Block block : root.dag()) {
      BlockFile file = file(block);
      if (file == null) {
        text.add(block + " missing");
      } else if (!file.intact) {
        text.add(block + (file.data.length == 0 ? " empty" : " corrupt"));
      } else if (!file.readable) {
        text.add(block + " unreadable");
      } else if (file.durableAt > scheduler.now()) {
        text.add(block + " unsynced");
      }
    }
    return text.toString();
  }
}
