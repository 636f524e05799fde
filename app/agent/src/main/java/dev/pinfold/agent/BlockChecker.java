package dev.pinfold.agent;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Multihash;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the blocks of a pin from the daemon and compares them with their hashes. Thread-safe.
final class BlockChecker {

  /// The JDK's names of multihash functions. Blocks with other hashes are checked for presence.
  private static final Map<String, String> ALGORITHMS =
      Map.of(
          "sha1", "SHA-1",
          "sha2-256", "SHA-256",
          "sha2-512", "SHA-512",
          "sha3-224", "SHA3-224",
          "sha3-256", "SHA3-256",
          "sha3-384", "SHA3-384",
          "sha3-512", "SHA3-512");

  /// A block that is linked again after this many others is read again.
  private static final int REMEMBERED_MAX = 100_000;

  /// Called after each block.
  interface Progress {
    void read(long bytes) throws InterruptedException;
  }

  /// A block that the daemon cannot return intact.
  record Damage(String block, Kind kind, String detail) {
    enum Kind {
      MISSING,
      CORRUPT,
      UNREADABLE
    }

    @Override
    public String toString() {
      return "block " + block + " " + detail;
    }
  }

  private final KuboClient daemon;
  private @Nullable FutureTask<Boolean> dropping;

  BlockChecker(KuboClient daemon) {
    this.daemon = daemon;
  }

  /// Returns the first damaged block of a pin, or null. It fetches nothing.
  @Nullable Damage check(String root, boolean recursive, Progress progress)
      throws InterruptedException {
    return walk(root, recursive, false, progress);
  }

  /// Replaces the missing and corrupt blocks of a pin with copies from other daemons.
  ///
  /// @throws ProblemException `replica_damaged` if a block remains damaged
  void repair(String root, boolean recursive, Progress progress) throws InterruptedException {
    Damage damage = walk(root, recursive, true, progress);
    if (damage != null) {
      throw new ProblemException(
          Problem.of(Problem.Kind.UNAVAILABLE, "replica_damaged", "The replica is damaged.")
              .with("said", "the replica is damaged: " + damage));
    }
  }

  private @Nullable Damage walk(String root, boolean recursive, boolean repair, Progress progress)
      throws InterruptedException {
    SequencedSet<String> seen = new LinkedHashSet<>();
    Deque<String> pending = new ArrayDeque<>(List.of(root));
    Consumer<String> links = recursive ? pending::push : null;
    while (!pending.isEmpty()) {
      String block = pending.pop();
      if (!seen.add(block)) {
        continue;
      }
      if (seen.size() > REMEMBERED_MAX) {
        seen.removeFirst();
      }
      Cid cid = Cid.parse(block);
      Damage damage = read(cid, links, progress);
      if (damage != null && repair) {
        damage = replace(cid, damage);
        damage = damage == null ? read(cid, links, progress) : damage;
      }
      if (damage != null) {
        return damage;
      }
    }
    return null;
  }

  /// @param links receives the links of an intact block; null if they are not needed
  private @Nullable Damage read(Cid cid, @Nullable Consumer<String> links, Progress progress)
      throws InterruptedException {
    String block = cid.toString();
    try {
      byte[] data = daemon.localBlock(block);
      progress.read(data.length);
      if (!matches(cid.multihash(), data)) {
        return new Damage(block, Damage.Kind.CORRUPT, "does not match its hash");
      }
      if (links != null && cid.codec() == Cid.DAG_PB) {
        BlockLinks.ofDagPb(data).forEach(links);
      } else if (links != null && cid.codec() != Cid.RAW) {
        BlockLinks.ofDagJson(daemon.localBlockAsJson(block)).forEach(links);
      }
      return null;
    } catch (ProblemException e) {
      return damage(block, e);
    } catch (IOException e) {
      return new Damage(block, Damage.Kind.UNREADABLE, "is unreadable: " + e.getMessage());
    }
  }

  /// Interprets a failed read. An outage of the daemon says nothing about a block, and is thrown.
  private static Damage damage(String block, ProblemException failure) {
    if (!DaemonProblem.is(failure, DaemonProblem.FAILED)) {
      throw failure;
    }
    return DaemonProblem.lacksBlock(failure)
        ? new Damage(block, Damage.Kind.MISSING, "is missing")
        : new Damage(
            block, Damage.Kind.UNREADABLE, "is unreadable: " + DaemonProblem.text(failure));
  }

  private static boolean matches(Multihash expected, byte[] data) {
    String algorithm = ALGORITHMS.get(expected.name());
    if (algorithm == null) {
      return true;
    }
    try {
      byte[] digest = MessageDigest.getInstance(algorithm).digest(data);
      return Arrays.equals(expected.digest(), Arrays.copyOf(digest, expected.digestLength()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the JVM lacks " + algorithm, e);
    }
  }

  /// Fetches a block, and returns null if that succeeds. An unreadable block is never removed,
  /// because the error may be temporary.
  private @Nullable Damage replace(Cid cid, Damage damage) throws InterruptedException {
    try {
      if (damage.kind() == Damage.Kind.CORRUPT) {
        dropCorruptBlocks();
      }
      daemon.fetchBlock(cid.toString());
    } catch (ProblemException e) {
      boolean timeout = DaemonProblem.is(e, DaemonProblem.TIMEOUT);
      if (!timeout && !DaemonProblem.is(e, DaemonProblem.FAILED)) {
        throw e;
      }
      String reason = timeout ? "no other peer provides it" : DaemonProblem.text(e);
      return new Damage(damage.block(), damage.kind(), damage.detail() + "; " + reason);
    }
    return null;
  }

  /// Kubo removes a pinned block only in a check of its whole repository. Concurrent repairs share
  /// one such check, which continues if they are interrupted.
  private void dropCorruptBlocks() throws InterruptedException {
    FutureTask<Boolean> task;
    synchronized (this) {
      if (dropping == null || dropping.isDone()) {
        dropping = new FutureTask<>(daemon::dropCorruptBlocks, true);
        Thread.ofVirtual().name("pinfold-agent-repo-verify").start(dropping);
      }
      task = dropping;
    }
    try {
      task.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ProblemException problem
          ? new ProblemException(problem.problem(), e)
          : new IllegalStateException("the check of the repository failed", e);
    }
  }
}
