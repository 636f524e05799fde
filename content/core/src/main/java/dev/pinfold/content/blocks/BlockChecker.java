package dev.pinfold.content.blocks;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboBlocks;
import dev.pinfold.model.Cid;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the blocks of one pin from the daemon and compares them with their hashes. It fetches
/// nothing. Not thread-safe.
public final class BlockChecker {

  /// The maximum number of blocks that one call of [#next] returns.
  private static final int DAMAGED_MAX = 100;

  /// A block that is linked again after this many others is read again.
  private static final int REMEMBERED_MAX = 100_000;

  /// Called after each block.
  public interface Progress {
    void read(long bytes) throws InterruptedException;

    /// Receives each block that matches its hash.
    default void intact(Cid block) {}
  }

  /// A block that the daemon cannot return intact.
  public record Damage(Cid block, Kind kind, String detail) {
    public enum Kind {
      MISSING,
      /// The daemon returns wrong bytes.
      CORRUPT,
      /// The daemon returns an error. With `Datastore.HashOnRead`, this includes corrupt blocks.
      UNREADABLE
    }

    /// Returns whether the block does not match its hash, also if the daemon has found that out.
    public boolean isCorrupt() {
      return kind == Kind.CORRUPT
          || (kind == Kind.UNREADABLE && detail.contains("has different hash"));
    }

    @Override
    public String toString() {
      return "block " + block + " " + detail;
    }
  }

  private final KuboBlocks blocks;
  private final boolean recursive;
  private final Predicate<Cid> leaves;
  private final Progress progress;
  private final SequencedSet<Cid> seen = new LinkedHashSet<>();
  private final Deque<Cid> pending = new ArrayDeque<>();
  private long bytes;
  private boolean exact = true;

  /// @param leaves selects the raw blocks to read; other blocks may have links, and are always read
  public BlockChecker(
      KuboBlocks blocks, String root, boolean recursive, Predicate<Cid> leaves, Progress progress) {
    this.blocks = blocks;
    this.recursive = recursive;
    this.leaves = leaves;
    this.progress = progress;
    pending.push(Cid.parse(root));
  }

  /// Checks a single block, and returns null if it is intact.
  public static @Nullable Damage check(KuboBlocks blocks, Cid block) {
    try {
      return compare(block, blocks.read(block));
    } catch (ProblemException e) {
      return damage(block, e);
    }
  }

  /// Returns the next damaged blocks, or an empty list at the end of the pin. The links of a
  /// damaged block are not followed.
  public List<Damage> next() throws InterruptedException {
    List<Damage> found = new ArrayList<>();
    while (!pending.isEmpty() && found.size() < DAMAGED_MAX) {
      Cid block = pending.pop();
      if (block.codec() == Cid.RAW && !leaves.test(block)) {
        exact = false;
        continue;
      }
      if (!seen.add(block)) {
        continue;
      }
      if (seen.size() > REMEMBERED_MAX) {
        seen.removeFirst();
        exact = false;
      }
      Damage damage = visit(block);
      if (damage != null) {
        found.add(damage);
      }
    }
    return found;
  }

  /// Lets [#next] continue with blocks that were missing and have been fetched since.
  public void resume(List<Cid> fetched) {
    for (Cid block : fetched) {
      seen.remove(block);
      pending.push(block);
    }
  }

  /// Returns the total size of the intact blocks so far. Returns null if a block was skipped or may
  /// have been counted twice.
  public @Nullable Long bytes() {
    return exact ? bytes : null;
  }

  /// Reads a block. If it is intact, queues its links and returns null.
  public @Nullable Damage visit(Cid block) throws InterruptedException {
    Damage damage = readAndQueueLinks(block);
    if (damage == null) {
      progress.intact(block);
    }
    return damage;
  }

  private @Nullable Damage readAndQueueLinks(Cid block) throws InterruptedException {
    try {
      byte[] data = blocks.read(block);
      progress.read(data.length);
      Damage damage = compare(block, data);
      if (damage == null && recursive && block.codec() != Cid.RAW) {
        links(block, data).forEach(pending::push);
      }
      bytes += damage == null ? data.length : 0;
      return damage;
    } catch (ProblemException e) {
      return damage(block, e);
    }
  }

  private List<Cid> links(Cid block, byte[] data) {
    try {
      // DAG-PB is by far the most common codec, and decoding it here saves a call per block.
      return block.codec() == Cid.DAG_PB
          ? BlockLinks.ofDagPb(data)
          : linksFromDaemon(blocks, block);
    } catch (IOException _) {
      return linksFromDaemon(blocks, block);
    }
  }

  static List<Cid> linksFromDaemon(KuboBlocks blocks, Cid block) {
    try {
      return BlockLinks.ofDagCbor(blocks.readAsCbor(block));
    } catch (ProblemException e) {
      // A block that the daemon can read but not decode has no links for the daemon either.
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED) && blocks.has(block.toString())) {
        return List.of();
      }
      throw e;
    }
  }

  static @Nullable Damage compare(Cid block, byte[] data) {
    return BlockHashes.differs(block.multihash(), data)
        ? new Damage(block, Damage.Kind.CORRUPT, "does not match its hash")
        : null;
  }

  /// Interprets a failed read. An outage of the daemon says nothing about a block, and is thrown.
  static Damage damage(Cid block, ProblemException failure) {
    if (!DaemonProblem.is(failure, ErrorCodes.DAEMON_FAILED)) {
      throw failure;
    }
    return DaemonProblem.lacksBlock(failure)
        ? new Damage(block, Damage.Kind.MISSING, "is missing")
        : new Damage(
            block, Damage.Kind.UNREADABLE, "is unreadable: " + DaemonProblem.text(failure));
  }
}
