package dev.pinfold.content.blocks;

import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.content.blocks.BlockLinks.Sized;
import dev.pinfold.content.kubo.KuboBlocks;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Computes how many bytes of a DAG of known size a daemon lacks, for every codec.
///
/// The result is that size less the distinct blocks that are found on the daemon, so it is never
/// too low. Unlike a [SizeHint], it reads those blocks. To find them below absent nodes, it fetches
/// such nodes within a budget, the largest first. Not thread-safe.
public final class AbsentBytes {

  /// Limits the absent nodes that wait to be fetched.
  private static final int CANDIDATES_MAX = 10_000;

  /// The default size of a file's chunks, and the most that DAG-PB adds to one.
  private static final int CHUNK_BYTES = 256 << 10;

  private static final int CHUNK_OVERHEAD_MAX = 32;

  private static final int FILTER_BITS_MIN = 1 << 16;
  private static final int FILTER_BITS_MAX = 1 << 27;
  private static final int FILTER_HASHES = 4;

  /// @param leaf whether the block is assumed to have no links, so that fetching it reveals nothing
  private record Link(Cid cid, long declared, boolean leaf) {}

  private final KuboBlocks blocks;
  private final long size;
  private final Runnable progress;
  private final Consumer<Damage> onCorrupt;

  /// A Bloom filter of the linked blocks. A false positive only raises the result.
  private final BitSet seen = new BitSet();

  private final Deque<Link> unread = new ArrayDeque<>();
  private final Queue<Link> candidates =
      new PriorityQueue<>(Comparator.comparingLong(Link::declared).reversed());
  private long stored;
  private long fetched;

  /// The declared size of the absent leaves.
  private long missing;

  /// @param size the total size of the DAG's distinct blocks
  /// @param progress runs after each block
  /// @param onCorrupt receives each block that was read and does not match its hash
  public AbsentBytes(KuboBlocks blocks, long size, Runnable progress, Consumer<Damage> onCorrupt) {
    this.blocks = blocks;
    this.size = size;
    this.progress = progress;
    this.onCorrupt = onCorrupt;
  }

  /// Returns the absent bytes. Call it once.
  ///
  /// @param room the free space. No node is fetched once the DAG is known to need more
  /// @param budget no further node below the root is fetched after this many bytes
  /// @throws ProblemException `daemon_timeout` if no daemon provides a node
  public long of(Cid root, long room, long budget) {
    unread.push(new Link(root, size, root.codec() == Cid.RAW));
    readLocal();
    long rootBytes = 0;
    while (!candidates.isEmpty() && missing + fetched < room && fetched - rootBytes <= budget) {
      Cid node = candidates.remove().cid();
      byte[] data = blocks.fetch(node);
      fetched += data.length;
      rootBytes = node.equals(root) ? data.length : rootBytes;
      add(node, data);
      readLocal();
    }
    return size >= stored ? size - stored : declaredAbsent();
  }

  /// Replaces a size that the local blocks exceed, which a faulty peer can have reported.
  private long declaredAbsent() {
    return missing
        + candidates.stream()
            .mapToLong(
                link -> Math.clamp(link.declared(), 0, Long.MAX_VALUE / (2 * CANDIDATES_MAX)))
            .sum();
  }

  /// Returns the size of the nodes that [#of] has fetched.
  public long fetchedBytes() {
    return fetched;
  }

  /// Returns whether [#of] has left absent nodes, below which the daemon may have further blocks.
  public boolean hasSkippedNodes() {
    return !candidates.isEmpty();
  }

  private void readLocal() {
    while (!unread.isEmpty()) {
      Link link = unread.pop();
      byte[] data = read(link.cid());
      if (data != null) {
        add(link.cid(), data);
      } else if (link.leaf()) {
        missing += Math.clamp(link.declared(), 0, SizeHint.BLOCK_BYTES_MAX);
      } else if (candidates.size() < CANDIDATES_MAX) {
        candidates.add(link);
      }
      progress.run();
    }
  }

  private byte @Nullable [] read(Cid cid) {
    try {
      return blocks.read(cid);
    } catch (ProblemException e) {
      Damage damage = BlockChecker.damage(cid, e);
      if (damage.isCorrupt()) {
        onCorrupt.accept(damage);
      }
      return null;
    }
  }

  /// Counts a block and queues its links. The repair of a corrupt block reuses its space.
  private void add(Cid cid, byte[] data) {
    stored += data.length;
    Damage damage = BlockChecker.compare(cid, data);
    if (damage != null) {
      onCorrupt.accept(damage);
      return;
    }
    for (Sized link : links(cid, data)) {
      if (isNew(link.cid())) {
        unread.push(new Link(link.cid(), link.bytes(), isLeaf(link)));
      }
    }
  }

  /// The chunks of a file can be DAG-PB nodes too, which only their size reveals.
  private static boolean isLeaf(Sized link) {
    return link.cid().codec() == Cid.RAW
        || (link.bytes() > CHUNK_BYTES && link.bytes() <= CHUNK_BYTES + CHUNK_OVERHEAD_MAX);
  }

  private List<Sized> links(Cid cid, byte[] data) {
    if (cid.codec() == Cid.RAW) {
      return List.of();
    }
    if (cid.codec() != Cid.DAG_PB) {
      return BlockChecker.linksFromDaemon(blocks, cid).stream()
          .map(link -> new Sized(link, 0))
          .toList();
    }
    try {
      return BlockLinks.sizedOfDagPb(data);
    } catch (IOException _) {
      return List.of();
    }
  }

  private boolean isNew(Cid cid) {
    int bits = Math.clamp(size / 16, FILTER_BITS_MIN, FILTER_BITS_MAX);
    SplittableRandom hashes = new SplittableRandom(cid.hashCode());
    boolean found = true;
    for (int i = 0; i < FILTER_HASHES; i++) {
      int bit = hashes.nextInt(bits);
      found &= seen.get(bit);
      seen.set(bit);
    }
    return !found;
  }
}
