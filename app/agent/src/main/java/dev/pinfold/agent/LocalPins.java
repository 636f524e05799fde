package dev.pinfold.agent;

import dev.pinfold.agent.verify.PinFilter;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.BlockChecker;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.model.Cid;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Pins content that the daemon already has, without using the network.
///
/// CIDs that arrive while a call is in flight share the next call. A CID that arrives alone is sent
/// immediately. Calls have a short timeout, and the members of a failed batch are retried
/// individually, so one large or missing DAG does not delay the others for long.
///
/// An existing pin must not be pinned again: Kubo removes it first, drops its name, and does not
/// restore it if the call fails. Asking for a pin takes one call per CID. That call is skipped in a
/// batch if neither the server nor the [PinFilter] knows of a pin. One CID per batch is still
/// checked, and a pin that the filter lacks invalidates it, because another program is pinning.
///
/// Thread-safe.
final class LocalPins {

  private static final Logger LOG = System.getLogger(LocalPins.class.getName());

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

  /// @param checked whether the daemon has reported that it has no pin
  /// @param result completes with INCOMPLETE if the batch failed for any reason but this CID's root
  private record Member(
      String cid, boolean checked, @Nullable LongConsumer size, CompletableFuture<Result> result) {}

  private final KuboClient daemon;
  private final PinFilter filter;
  private final Queue<Member> waiting = new ArrayDeque<>();
  private int calls;

  /// Batches fail at their first missing block, so they are used only while content is local.
  private volatile boolean batching = true;

  LocalPins(KuboClient daemon, PinFilter filter) {
    this.daemon = daemon;
    this.filter = filter;
  }

  /// Pins a CID if all its blocks are local.
  ///
  /// @param fresh see [Run#fresh]
  /// @param size receives the size of a DAG that a batch has pinned; null if it is not needed
  Result pin(String cid, boolean recursive, boolean fresh, @Nullable LongConsumer size) {
    boolean skipsCheck = fresh && recursive && batching && !filter.mayContain(cid);
    if (!skipsCheck && holds(cid, recursive)) {
      return Result.PINNED;
    }
    if (skipsCheck || (recursive && batching)) {
      // Not interruptible, so that an unpin of this CID cannot overtake the batch.
      Result result = enqueue(cid, !skipsCheck, size).join();
      if (result != Result.INCOMPLETE) {
        return result;
      }
      if (daemon.holds(cid, true)) {
        return Result.PINNED;
      }
    }
    try {
      daemon.pinLocal(List.of(cid), recursive, grace());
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

  private Duration grace() {
    return Collections.min(List.of(GRACE, daemon.timeouts().pinStall()));
  }

  private boolean holds(String cid, boolean recursive) {
    boolean held = daemon.holds(cid, recursive);
    if (held && !filter.mayContain(cid)) {
      filter.invalidate();
    }
    return held;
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

  private synchronized CompletableFuture<Result> enqueue(
      String cid, boolean checked, @Nullable LongConsumer size) {
    Member member = new Member(cid, checked, size, new CompletableFuture<>());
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

  private void send(List<Member> batch) {
    List<String> cids = new ArrayList<>();
    boolean sampled = false;
    for (Member member : batch) {
      boolean asks = !member.checked() && (!sampled || filter.mayContain(member.cid()));
      sampled |= asks;
      if (!asks || !holds(member.cid(), true)) {
        cids.add(member.cid());
      }
    }
    if (!cids.isEmpty()) {
      // A timeout could interrupt the replacement of a pin that was not checked.
      daemon.pinLocal(cids, true, sampled ? grace() : Duration.ZERO);
      measure(
          batch.stream().filter(one -> one.size() != null && cids.contains(one.cid())).toList());
    }
  }

  /// These DAGs were just read within the short timeout, so measuring them delays their reports
  /// little, and saves a second report of each.
  private void measure(List<Member> pinned) {
    if (pinned.isEmpty()) {
      return;
    }
    try {
      List<Long> sizes = daemon.smallDagSizes(pinned.stream().map(Member::cid).toList());
      for (int i = 0; i < sizes.size(); i++) {
        Objects.requireNonNull(pinned.get(i).size()).accept(sizes.get(i));
      }
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "cannot measure a batch of pins now; retrying later", e);
    }
  }

  private void sendBatches() {
    for (List<Member> batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
      try {
        send(batch);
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
