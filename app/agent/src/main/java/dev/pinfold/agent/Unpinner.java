package dev.pinfold.agent;

import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Removes pins. CIDs that arrive while a call is in flight share the next call, so the slots of
/// [Stage#UNPIN] limit the size of a batch.
///
/// Thread-safe.
final class Unpinner {

  /// The CIDs of one call. Guarded by the lock of the [Unpinner].
  private static final class Batch {
    final List<String> cids = new ArrayList<>();

    /// Completes with false if the CIDs have to be unpinned individually.
    final CompletableFuture<Boolean> done = new CompletableFuture<>();

    /// Null until the call starts. From then on, the CIDs do not change.
    @Nullable Thread sender;
  }

  private final KuboClient daemon;
  private Batch waiting = new Batch();
  private boolean sending;

  Unpinner(KuboClient daemon) {
    this.daemon = daemon;
  }

  /// Removes a pin, if there is one. An interrupt cancels the call that contains the CID.
  ///
  /// Kubo rejects every call on a CID that its own denylist blocks, whether it is pinned or not.
  /// Only the list of all pins then has the answer. That list is expensive, so retries do not read
  /// it.
  void unpin(WorkItem item) {
    if (item.attempts() == 0 && unpinInBatch(item.cid())) {
      return;
    }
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

  private boolean unpinInBatch(String cid) {
    Batch batch = enqueue(cid);
    try {
      return batch.done.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof ProblemException failure) {
        throw new ProblemException(failure.problem(), e);
      }
      throw new IllegalStateException("a batch of unpins has failed", e);
    } catch (InterruptedException e) {
      if (!withdraw(batch, cid)) {
        // A later pin of this CID must not start before the call has ended.
        var _ = batch.done.exceptionally(_ -> false).join();
      }
      Thread.currentThread().interrupt();
      throw cancelled();
    }
  }

  private static ProblemException cancelled() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.CANCELLED,
            ErrorCodes.DAEMON_CALL_CANCELLED,
            "The IPFS call was cancelled."));
  }

  private synchronized Batch enqueue(String cid) {
    if (Thread.currentThread().isInterrupted()) {
      throw cancelled();
    }
    Batch batch = waiting;
    batch.cids.add(cid);
    if (!sending) {
      sendNext();
    }
    return batch;
  }

  /// Removes a CID from a waiting batch. If the call has started, cancels it and returns false.
  private synchronized boolean withdraw(Batch batch, String cid) {
    if (batch.sender == null) {
      return batch.cids.remove(cid);
    }
    batch.sender.interrupt();
    return false;
  }

  private synchronized void sendNext() {
    Batch batch = waiting;
    sending = !batch.cids.isEmpty();
    if (sending) {
      waiting = new Batch();
      batch.sender = Thread.ofVirtual().name("pinfold-agent-unpins").start(() -> send(batch));
    }
  }

  private void send(Batch batch) {
    try {
      batch.done.complete(daemon.pinRm(batch.cids) || batch.cids.size() == 1);
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)
          || DaemonProblem.is(e, ErrorCodes.DAEMON_CALL_CANCELLED)) {
        // One CID may be the cause. Its error occurs again when it is unpinned alone.
        batch.done.complete(false);
      } else {
        batch.done.completeExceptionally(e);
      }
    } catch (RuntimeException | Error e) {
      batch.done.completeExceptionally(e);
    } finally {
      sendNext();
    }
  }
}
