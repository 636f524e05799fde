package dev.pinfold.fleet.kubo;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.runtime.SimulatedProcess;
import dev.pinfold.fleet.runtime.WaitQueue;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One Kubo daemon: block reads and fetches, pins, the pin lock and garbage collection.
public final class Daemon {
  public static final long NORMAL_LATENCY = 20 * Scheduler.MILLISECOND;

  public final Repository disk;
  public boolean hashOnRead;

  /// The reads that have failed their checksum.
  public long failedReads;

  /// How often an agent has read each block, to hash or to measure it.
  public final Map<Multihash, Integer> inspections = new HashMap<>();

  public boolean isolated;

  /// The CIDs on the daemon's own denylist. It rejects the calls that name one.
  public final Set<Cid> blocked = new HashSet<>();

  /// The time to fetch a block, to list all pins, or to remove a block in a collection.
  public long latency = NORMAL_LATENCY;

  /// Observes each block that was fetched from another daemon.
  public Consumer<Block> onFetch = _ -> {};

  /// Runs before an upload or a repair writes a block or its alias.
  public Runnable beforePut = () -> {};

  final Swarm swarm;
  private final String name;
  private String id;
  private @Nullable SimulatedProcess process;

  /// Pins and unpins share the lock. A waiting collection blocks new ones.
  private ReadWriteLock pinLock;

  public Daemon(Swarm swarm, String name) {
    this.swarm = swarm;
    this.name = name;
    this.disk = new Repository(swarm.scheduler);
    this.id = name;
    changeId();
    swarm.daemons.add(this);
    start();
  }

  @Override
  public String toString() {
    return name;
  }

  public String id() {
    return id;
  }

  public void copyId(Daemon original) {
    id = original.id;
  }

  public void changeId() {
    id = Block.hash(id.getBytes(UTF_8), 32).toBase58();
  }

  public void start() {
    if (process == null) {
      process = new SimulatedProcess(swarm.scheduler, name + "-kubo");
      pinLock = new ReentrantReadWriteLock(true);
      swarm.changed();
    }
  }

  public void kill() {
    if (process != null) {
      process.kill();
      process = null;
    }
  }

  /// Returns null while the daemon is down.
  public @Nullable SimulatedProcess process() {
    return process;
  }

  boolean isConnected() {
    return process != null && !isolated;
  }

  public DaemonCall snapshot(String call, byte[] body) {
    Map<Multihash, byte[]> provided = new HashMap<>();
    swarm
        .neighbors(this)
        .flatMap(other -> other.disk.files.keySet().stream())
        .forEach(hash -> swarm.find(this, hash).ifPresent(data -> provided.put(hash, data)));
    return new DaemonCall(
        call,
        body,
        hashOnRead,
        new LinkedHashSet<>(disk.pins),
        new HashMap<>(disk.files),
        provided);
  }

  public void add(Block root) {
    root.dag().forEach(block -> put(block.cid().multihash(), block.data()));
  }

  public void put(Multihash hash, byte[] data) {
    beforePut.run();
    disk.write(hash, data);
    swarm.changed();
  }

  byte[] read(Cid cid) {
    Repository.BlockFile file = disk.files.get(cid.multihash());
    if (file == null) {
      throw new KuboError("block was not found locally (offline): ipld: could not find " + cid);
    }
    if (!file.readable()) {
      throw new KuboError("read blocks: input/output error");
    }
    if (hashOnRead && !file.intact()) {
      failedReads++;
      throw new KuboError("block in storage has different hash than requested");
    }
    return file.data();
  }

  /// Reads a block, and first fetches it if it has no file.
  byte[] get(Cid cid) throws InterruptedException {
    Multihash hash = cid.multihash();
    swarm.changes.awaitUntil(
        () -> disk.files.containsKey(hash) || swarm.find(this, hash).isPresent());
    if (!disk.files.containsKey(hash)) {
      store(cid, download(hash));
    }
    return read(cid);
  }

  /// Writes a block that was fetched or restored.
  void store(Cid cid, byte[] data) {
    Block block = Contents.of(cid);
    if (block == null) {
      put(cid.multihash(), data);
    } else {
      disk.write(cid.multihash(), data);
      swarm.changed();
      onFetch.accept(block);
    }
  }

  byte[] download(Multihash hash) throws InterruptedException {
    swarm.changes.awaitUntil(() -> swarm.find(this, hash).isPresent());
    byte[] data = swarm.find(this, hash).orElseThrow();
    pause();
    return data;
  }

  void pause() throws InterruptedException {
    new WaitQueue().await(latency);
  }

  /// An empty file decodes as a DAG-PB node without links.
  private static List<Block> links(Block block, byte[] stored) {
    return stored.length == 0 ? List.of() : block.links();
  }

  /// Reads a DAG without fetching, and returns its size.
  long measure(Block block) {
    byte[] data = read(block.cid());
    return data.length + links(block, data).stream().mapToLong(this::measure).sum();
  }

  /// Fetches and pins a DAG. Local blocks are not hashed, and `offline` applies only to the root.
  void pin(Block root, boolean offline, IntConsumer progress) throws InterruptedException {
    byte[] _ = offline ? read(root.cid()) : get(root.cid());
    pinLock.readLock().lockInterruptibly();
    try {
      if (root.direct() && disk.isPinned(root.whole())) {
        throw new KuboError("already pinned recursively");
      }
      disk.requireWritablePins();
      // Kubo replaces an existing pin, which is lost if the fetch then fails.
      disk.pins.remove(root);
      fetch(List.of(root), progress);
      disk.pins.remove(root.alone());
      disk.pins.add(root);
      swarm.everPinned.putIfAbsent(root.cid(), swarm.scheduler.now());

    } finally {
      pinLock.readLock().unlock();
    }
  }

  private void fetch(List<Block> roots, IntConsumer progress) throws InterruptedException {
    List<Block> pending = new ArrayList<>(roots);
    Predicate<Block> available =
        block -> disk.file(block) != null || swarm.find(this, block.cid().multihash()).isPresent();
    while (!pending.isEmpty()) {
      swarm.changes.awaitUntil(() -> pending.stream().anyMatch(available));
      Block block = pending.stream().filter(available).findFirst().orElseThrow();
      byte[] data = get(block.cid());
      progress.accept(data.length);
      pending.remove(block);
      pending.addAll(links(block, data));
    }
  }

  void unpin(Block root, Runnable beforeRemoval) throws InterruptedException {
    pinLock.readLock().lockInterruptibly();
    try {
      if (!disk.isPinned(root.alone())) {
        throw new KuboError("not pinned or pinned indirectly");
      }
      disk.requireWritablePins();
      beforeRemoval.run();
      disk.pins.remove(root.alone());
      disk.pins.remove(root);
    } finally {
      pinLock.readLock().unlock();
    }
  }

  void awaitCollection() throws InterruptedException {
    pinLock.readLock().lockInterruptibly();
    pinLock.readLock().unlock();
  }

  void pinGuard(Cid guard, Block block) throws InterruptedException {
    pinLock.readLock().lockInterruptibly();
    try {
      get(block.cid());
      disk.requireWritablePins();
      disk.guards.put(guard, block);
    } finally {
      pinLock.readLock().unlock();
    }
  }

  /// Pins a guard that keeps a whole DAG.
  void pinUploadGuard(Cid guard, Block root) throws InterruptedException {
    pinLock.readLock().lockInterruptibly();
    try {
      disk.requireWritablePins();
      fetch(List.of(root), _ -> {});
      disk.collectionGuards.put(
          guard, root.dag().stream().map(block -> block.cid().multihash()).toList());
    } finally {
      pinLock.readLock().unlock();
    }
  }

  /// Pins a guard whose link is a raw block, or a node with links to raw blocks.
  void pinCollectionGuard(Cid guard, Cid link) throws InterruptedException {
    pinLock.readLock().lockInterruptibly();
    try {
      List<Multihash> kept = new ArrayList<>(List.of(link.multihash()));
      byte[] node = get(link);
      // A link is 0x12, its length, 0x0A, the length of the CID, and the CID.
      for (int at = 0;
          link.codec() != Cid.RAW && at < node.length && node[at] == 0x12;
          at += 2 + node[at + 1]) {
        Cid block = Cid.of(Arrays.copyOfRange(node, at + 4, at + 4 + node[at + 3]));
        get(block);
        kept.add(block.multihash());
      }
      disk.collectionGuards.put(guard, kept);
    } finally {
      pinLock.readLock().unlock();
    }
  }

  /// Removes the unpinned blocks. Removes nothing if the links of a pinned block cannot be read.
  void collect(Consumer<Multihash> removing) throws InterruptedException {
    pinLock.writeLock().lockInterruptibly();
    try {
      Set<Multihash> garbage = new LinkedHashSet<>(disk.files.keySet());
      disk.pins.forEach(root -> mark(root, garbage));
      disk.guards.values().forEach(block -> mark(block, garbage));
      disk.collectionGuards.values().forEach(kept -> kept.forEach(garbage::remove));
      for (Multihash hash : garbage) {
        pause();
        disk.requireWritableBlocks();
        removing.accept(hash);
        disk.files.remove(hash);
      }
    } finally {
      pinLock.writeLock().unlock();
    }
  }

  List<Block> brokenPins() {
    List<Block> broken = new ArrayList<>();
    for (Block root : disk.pins) {
      try {
        mark(root, new HashSet<>());
      } catch (KuboError _) {
        broken.add(root);
      }
    }
    return broken;
  }

  private void mark(Block block, Set<Multihash> garbage) {
    garbage.remove(block.cid().multihash());
    if (block.cid().codec() != Cid.RAW && !block.direct()) {
      links(block, read(block.cid())).forEach(link -> mark(link, garbage));
    }
  }
}
