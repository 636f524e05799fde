package dev.pinfold.content.blocks;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockChecker.Damage;
import dev.pinfold.content.blocks.BlockLinks.Sized;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboBlocks;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Estimates how many bytes a daemon must fetch for a DAG, from the sizes that DAG-PB links
/// declare. The author of the DAG chooses those sizes, so the result can be wrong.
///
/// Declared sizes include repeated blocks and blocks that the daemon already has. An estimate that
/// does not fit is therefore refined, starting with the largest links. No leaf is fetched for that.
/// A subtree first counts as stored if its last leaf is, and the remaining reads then check that.
public final class SizeHint {
  public static final long UNKNOWN = -1;

  /// The largest block that daemons exchange.
  public static final int BLOCK_BYTES_MAX = 2 << 20;

  /// Limits a declared size so that no sum overflows.
  private static final long LINK_BYTES_MAX = 1L << 44;

  private static final int READS_MAX = 4_096;
  private static final int FETCHES_MAX = 32;

  private final KuboBlocks blocks;
  private final Runnable progress;
  private final Consumer<Damage> onCorrupt;
  private final Set<Cid> seen = new HashSet<>();
  private final Queue<Sized> open =
      new PriorityQueue<>(Comparator.comparingLong(Sized::bytes).reversed());

  /// The subtrees that count as stored although only their last path was read.
  private final Queue<Sized> sampled =
      new PriorityQueue<>(Comparator.comparingLong(Sized::bytes).reversed());

  private long total;
  private long missing;
  private long fetchedBytes;
  private int fetches;
  private int reads;

  private SizeHint(KuboBlocks blocks, Runnable progress, Consumer<Damage> onCorrupt) {
    this.onCorrupt = onCorrupt;
    this.blocks = blocks;
    this.progress = progress;
  }

  /// Returns the estimate without the root block, or [#UNKNOWN] if the root declares no size.
  ///
  /// @param room the free space
  /// @param limit the size of the empty disk. An estimate above it is refined as far as possible
  /// @param progress runs after each step of a refinement
  /// @param onCorrupt receives each block that was read and does not match its hash
  public static long of(
      KuboBlocks blocks,
      Cid root,
      long room,
      long limit,
      Runnable progress,
      Consumer<Damage> onCorrupt) {
    SizeHint hint = new SizeHint(blocks, progress, onCorrupt);
    if (root.codec() != Cid.DAG_PB || !hint.expand(root, room > 0)) {
      return UNKNOWN;
    }
    return hint.estimate(Math.max(0, room), limit);
  }

  private long estimate(long room, long limit) {
    refine(room, limit);
    long estimate = total;
    // Another DAG can share the last leaf of a subtree, and none of the others.
    while (total <= room && !sampled.isEmpty() && reads++ < READS_MAX) {
      expand(sampled.remove().cid(), false);
      refine(room, limit);
      estimate = reads < READS_MAX ? total : estimate;
      progress.run();
    }
    return estimate;
  }

  private void refine(long room, long limit) {
    while (total > room
        && missing <= (total > limit ? limit : room)
        && !open.isEmpty()
        && reads < READS_MAX) {
      Sized link = open.remove();
      boolean expandable =
          link.cid().codec() == Cid.DAG_PB
              && link.bytes() > BLOCK_BYTES_MAX
              && fetches < FETCHES_MAX
              && fetchedBytes < Math.min(room / 8, BLOCK_BYTES_MAX);
      if (seemsStored(link.cid())) {
        total -= link.bytes();
        if (link.cid().codec() == Cid.DAG_PB) {
          sampled.add(link);
        }
      } else if ((link.cid().codec() == Cid.DAG_PB && expand(link.cid(), false))
          || (expandable && expand(link.cid(), true))) {
        total -= link.bytes();
      } else {
        missing += link.bytes();
      }
      progress.run();
    }
  }

  /// Adds the new links of a block to the estimate. Returns false if the block cannot be read.
  private boolean expand(Cid cid, boolean online) {
    List<Sized> links = links(cid, online);
    if (links == null) {
      return false;
    }
    for (Sized link : links) {
      if (seen.add(link.cid())) {
        long bytes =
            Math.clamp(
                link.bytes(), 1, link.cid().codec() == Cid.RAW ? BLOCK_BYTES_MAX : LINK_BYTES_MAX);
        open.add(new Sized(link.cid(), bytes));
        total += bytes;
      }
    }
    return true;
  }

  /// Returns whether the daemon has the path to the last leaf of a DAG, which it fetches last.
  private boolean seemsStored(Cid root) {
    for (Cid cid = root; reads++ < READS_MAX; ) {
      if (cid.codec() != Cid.DAG_PB) {
        return blocks.has(cid.toString());
      }
      List<Sized> links = links(cid, false);
      if (links == null || links.isEmpty()) {
        return links != null;
      }
      cid = links.getLast().cid();
    }
    return false;
  }

  /// Returns null for a missing or invalid block. The pin itself reports such errors.
  private @Nullable List<Sized> links(Cid cid, boolean online) {
    try {
      byte[] block = online ? blocks.fetch(cid) : blocks.read(cid);
      if (online) {
        fetches++;
        fetchedBytes += block.length;
      }
      Damage damage = BlockChecker.compare(cid, block);
      if (damage != null) {
        onCorrupt.accept(damage);
      }
      return BlockLinks.sizedOfDagPb(block);
    } catch (IOException _) {
      return null;
    } catch (ProblemException e) {
      // Without a hint, the pin would fetch the whole DAG onto a disk that is already full.
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED) && !DaemonProblem.isDiskFull(e)) {
        return null;
      }
      throw e;
    }
  }
}
