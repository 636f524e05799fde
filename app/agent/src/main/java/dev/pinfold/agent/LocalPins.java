package dev.pinfold.agent;

import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockChecker;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import dev.pinfold.model.Cid;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// Pins and unpins content that the daemon already has, without using the network.
///
/// CIDs that arrive while a call is in flight share the next call, which saves the daemon
/// the cost of a request per pin. A CID that arrives alone is sent immediately. Calls have a short
/// timeout, and the
/// members of a failed batch are retried individually, so one large or missing DAG does not delay
/// the others for long.
///
/// Thread-safe.
final class LocalPins {

  static final int BATCH_MAX = 16;

  /// The daemon syncs to disk for each pin. Concurrent calls keep it busy in between.
  private static final int CALLS_MAX = 6;

  /// On a busy disk, a complete DAG should not have to wait for a transfer slot.
  private static final Duration GRACE = Duration.ofSeconds(10);

  enum Result {
    PINNED,
    /// The daemon does not have the root block.
    ROOT_MISSING,
    /// The daemon lacks other blocks, or needs more time to check them.
    INCOMPLETE
  }

  /// @param result completes with INCOMPLETE if the batch failed for any reason but this CID's root
  private record Member(String cid, CompletableFuture<Result> result) {}

  private final KuboClient daemon;
  private final Queue<Member> waiting = new ArrayDeque<>();
  private int calls;

  /// Batches fail at their first missing block, so they are used only while content is local.
  private volatile boolean batching = true;

  LocalPins(KuboClient daemon) {
    this.daemon = daemon;
  }

  /// Pins a CID if all its blocks are local.
  ///
  /// It asks for an existing pin first, because Kubo replaces one: it drops the pin's name and
  /// traverses the whole DAG again.
  Result pin(String cid, boolean recursive) {
    if (daemon.holds(cid, recursive)) {
      return Result.PINNED;
    }
    if (recursive && batching) {
      // Not interruptible, so that an unpin of this CID cannot overtake the batch.
      Result result = enqueue(cid).join();
      if (result != Result.INCOMPLETE) {
        return result;
      }
      if (daemon.holds(cid, true)) {
        return Result.PINNED;
      }
    }
    try {
      daemon.pinLocal(
          List.of(cid), recursive, Collections.min(List.of(GRACE, daemon.timeouts().pinStall())));
      batching = true;
      return Result.PINNED;
    } catch (ProblemException e) {
      if (!DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)
          && !DaemonProblem.is(e, ErrorCodes.DAEMON_TIMEOUT)) {
        throw e;
      }
      batching = false;
      // Older daemons do not name the missing block. Other errors occur again in the transfer.
      return resultOf(e, cid) == Result.ROOT_MISSING || isMissing(cid)
          ? Result.ROOT_MISSING
          : Result.INCOMPLETE;
    }
  }

  /// Removes a pin, if there is one.
  ///
  /// Kubo rejects every call on a CID that its own denylist blocks, whether it is pinned or not.
  /// Only the list of all pins then has the answer. That list is expensive, so retries do not read
  /// it.
  void unpin(WorkItem item) {
    try {
      daemon.pinRm(item.cid());
    } catch (ProblemException e) {
      if (!DaemonProblem.isBlocked(e) || item.attempts() > 0 || isListed(item.cid())) {
        throw e;
      }
    }
  }

  private boolean isListed(String cid) {
    AtomicBoolean listed = new AtomicBoolean();
    for (PinKind kind : List.of(PinKind.RECURSIVE, PinKind.DIRECT)) {
      daemon.pinLs(kind, pin -> listed.compareAndSet(false, pin.cid().equals(cid)));
    }
    return listed.get();
  }

  private boolean isMissing(String cid) {
    BlockChecker.Damage damage = BlockChecker.check(daemon.blocks(), Cid.parse(cid));
    return damage != null && damage.kind() == BlockChecker.Damage.Kind.MISSING;
  }

  private static Result resultOf(ProblemException failure, String cid) {
    return DaemonProblem.lacksBlock(failure) && DaemonProblem.text(failure).contains(cid)
        ? Result.ROOT_MISSING
        : Result.INCOMPLETE;
  }

  private synchronized CompletableFuture<Result> enqueue(String cid) {
    Member member = new Member(cid, new CompletableFuture<>());
    waiting.add(member);
    if (calls == 0 || (calls < CALLS_MAX && waiting.size() >= BATCH_MAX)) {
      calls++;
      Thread.ofVirtual().name("pinfold-agent-batch").start(this::sendBatches);
    }
    return member.result();
  }

  private synchronized List<Member> nextBatch() {
    List<Member> batch = new ArrayList<>();
    while (batch.size() < BATCH_MAX && !waiting.isEmpty()) {
      batch.add(waiting.remove());
    }
    if (batch.isEmpty()) {
      calls--;
    }
    return batch;
  }

  private void sendBatches() {
    for (List<Member> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
      try {
        daemon.pinLocal(batch.stream().map(Member::cid).toList(), true, Duration.ZERO);
        batch.forEach(member -> member.result().complete(Result.PINNED));
      } catch (ProblemException e) {
        // Any other error occurs again, and is reported, when its CID is pinned alone.
        batching = false;
        batch.forEach(member -> member.result().complete(resultOf(e, member.cid())));
      } catch (RuntimeException | Error e) {
        batch.forEach(member -> member.result().completeExceptionally(e));
      }
    }
  }
}
