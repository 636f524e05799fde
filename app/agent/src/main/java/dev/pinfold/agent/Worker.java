package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Acknowledgement;
import dev.pinfold.agent.protocol.Acknowledgement.State;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.Counter;
import dev.pinfold.agent.session.DaemonMonitor;
import dev.pinfold.agent.session.Outbox;
import dev.pinfold.agent.space.DiskBudget;
import dev.pinfold.agent.space.WriteMonitor;
import dev.pinfold.agent.verify.Canaries;
import dev.pinfold.agent.verify.DamageLedger;
import dev.pinfold.agent.verify.PinFilter;
import dev.pinfold.agent.verify.Scrubber;
import dev.pinfold.agent.verify.StoppedFetches;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.RpcCall;
import dev.pinfold.model.Cid;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Executes a [Run] on the daemon and reports its result. Thread-safe.
final class Worker {

  private static final Logger LOG = System.getLogger(Worker.class.getName());

  /// An item during which the daemon goes down more often than this is assumed to be the cause.
  private static final int OUTAGES_MAX = 3;

  /// A larger restore is pinned in a transfer slot, and a larger fetch is measured afterwards.
  private static final long LOCAL_BYTES_MAX = 16 << 20;

  /// The error with which the protocol reports a fetch that stopped at its limit.
  private static final String OVER_QUOTA = "byte quota exceeded";

  /// The start of the errors after which the server allocates a substitute.
  private static final String DAMAGED = "the replica is damaged: ";

  /// The start of the errors with which the protocol declines an offline item.
  private static final String OUTSIDE = "the peer is outside the pin's storage class";

  /// Cancels a fetch that has exceeded the limit of its item.
  private static final class TooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long bytes;

    TooLargeException(long bytes) {
      this.bytes = bytes;
    }
  }

  private final boolean mayUnpin;
  private final KuboClient daemon;
  private final PinFilter filter;
  private final LocalPins localPins;
  private final Unpinner unpinner;
  private final PinNarrower narrower;
  private final RootPinner roots;
  private final OriginDialer dialer;
  private final WorkTable table;
  private final Outbox outbox;
  private final DaemonMonitor watch;
  private final SizeMeter sizes;
  private final DiskBudget disk;
  private final WriteMonitor writes;
  private final Canaries canaries;
  private final StoppedFetches stopped;
  private final DamageLedger damage;
  private final Scrubber scrubber;
  private final ReplicaRepairer repairer;
  private final Restorer restorer;
  private final Counter.Board counters;
  private final FetchBudget budget = new FetchBudget();
  private final Seldom throttle = new Seldom();

  Worker(
      boolean mayUnpin,
      KuboClient daemon,
      OriginDialer dialer,
      WorkTable table,
      Outbox outbox,
      DaemonMonitor watch,
      SizeMeter sizes,
      DiskBudget disk,
      WriteMonitor writes,
      Canaries canaries,
      StoppedFetches stopped,
      DamageLedger damage,
      Scrubber scrubber,
      PinFilter filter,
      Restorer restorer,
      Counter.Board counters) {
    this.mayUnpin = mayUnpin;
    this.daemon = daemon;
    this.filter = filter;
    this.localPins = new LocalPins(daemon, filter);
    this.unpinner = new Unpinner(daemon);
    this.narrower = new PinNarrower(daemon, filter);
    this.roots = new RootPinner(daemon, outbox);
    this.dialer = dialer;
    this.table = table;
    this.outbox = outbox;
    this.watch = watch;
    this.sizes = sizes;
    this.disk = disk;
    this.writes = writes;
    this.canaries = canaries;
    this.stopped = stopped;
    this.damage = damage;
    this.scrubber = scrubber;
    this.repairer = new ReplicaRepairer(daemon, damage, scrubber);
    this.restorer = restorer;
    this.counters = counters;
  }

  void execute(Run run) {
    Stage next = null;
    run.hashed = false;
    try {
      next = step(run);
      if (next == null) {
        if (run.item.narrow() && mayUnpin) {
          canaries.remove(run.item.cid());
          narrower.narrow(run.item.cid());
          damage.forget(run.item.cid());
        }
        succeeded(run);
      }
    } catch (TooLargeException e) {
      WorkItem item = run.item;
      report(run, new Acknowledgement(item.cid(), item.epoch(), State.FAILED, OVER_QUOTA, e.bytes));
      stopped.add(item.cid());
      budget.forget(item.cid());
      counters.count(Counter.FAILED);
    } catch (ProblemException e) {
      next = recover(run, e);
    } catch (RuntimeException | Error e) {
      LOG.log(Level.ERROR, "internal error in a work item: cid=" + run.item.cid(), e);
      failed(run, e.toString());
    } finally {
      if (run.stage != Stage.UNPIN) {
        // Even a call that has failed may have pinned.
        filter.add(run.item.cid());
      }
      // The result is in the outbox by now, so a duplicate of the item cannot start in between.
      dialer.end(run);
      if (next == null) {
        table.end(run);
      } else {
        table.requeue(run, next);
      }
    }
  }

  /// Returns the next stage, or null if the item is done.
  private @Nullable Stage step(Run run) {
    WorkItem item = run.item;

    if (item.offline()) {
      pinOffline(run);
      return null;
    }
    roots.pinIfLocal(run);
    return switch (run.stage) {
      case LOCAL ->
          switch (pinLocally(run, run.fresh)) {
            case PINNED -> repairer.isIntact(run) ? null : restoreOr(Stage.TRANSFER, run);
            case ROOT_MISSING -> restoreOr(Stage.SEARCH, run);
            case INCOMPLETE ->
                restorer.hasShortfall(item.cid()) ? Stage.TRANSFER : restoreOr(Stage.TRANSFER, run);
          };
      // The local stage would read a large DAG once more than the transfer does.
      case RESTORE -> restoreWithinLimit(run) > LOCAL_BYTES_MAX ? Stage.TRANSFER : Stage.LOCAL;
      case SEARCH -> {
        dialer.begin(run);
        try (DiskBudget.Claim _ = disk.claimBlock(run)) {
          daemon.fetchBlock(item.cid());
        }

        roots.pinIfLocal(run);
        // Content of a single block is complete now, and needs no transfer slot.
        yield table.allowsLocalPins()
                && pinLocally(run, false) == LocalPins.Result.PINNED
                && repairer.isIntact(run)
            ? null
            : Stage.TRANSFER;
      }
      case TRANSFER -> {
        dialer.begin(run);
        boolean held = daemon.holds(item.cid(), item.recursive());
        repairer.pin(run, held ? null : () -> fetchWithinLimit(run));
        yield null;
      }
      case UNPIN -> {
        if (!mayUnpin) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.UNPIN_DISABLED,
                  "ipfs unpinning is disallowed by configuration on this peer"));
        }
        canaries.remove(item.cid());
        unpinner.unpin(item);
        narrower.removeGuard(item.cid());
        damage.forget(item.cid());
        yield null;
      }
    };
  }

  /// Pins and checks the content that the daemon has, without fetching or repairing a block.
  private void pinOffline(Run run) {
    String cid = run.item.cid();
    boolean recursive = run.item.recursive();
    if (!daemon.holds(cid, recursive) && isLocal(run.item)) {
      daemon.pinAdd(cid, recursive, run::progress);
    }
    if (!daemon.holds(cid, recursive) || !repairer.isIntact(run)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.NOT_PINNED,
              OUTSIDE + (daemon.holds(cid, false) ? " and does not fetch it" : " and lacks it")));
    }
  }

  private boolean isLocal(WorkItem item) {
    try {
      daemon.pinSize(item.cid(), item.recursive());
      return true;
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)) {
        return false;
      }
      throw e;
    }
  }

  private LocalPins.Result pinLocally(Run run, boolean fresh) {
    // A check of all blocks yields the size anyway.
    LongConsumer size = run.task.check ? null : bytes -> run.sizeBytes = bytes;
    return localPins.pin(run.item.cid(), run.item.recursive(), fresh, size);
  }

  private static Stage restoreOr(Stage fetch, Run run) {
    return run.item.backup() == WorkItem.Backup.FIRST && run.task.restores.get() == 0
        ? Stage.RESTORE
        : fetch;
  }

  private long restoreWithinLimit(Run run) {
    run.task.restores.incrementAndGet();
    budget.begin(run.item);
    try {
      // As after a fetch, the server has to order the unpin of content that is pinned.
      boolean limited =
          run.item.bytesMax() != WorkItem.UNLIMITED
              && !daemon.holds(run.item.cid(), run.item.recursive());
      return restorer.restore(run, limited ? bytes -> checkLimit(run, bytes) : _ -> {});
    } finally {
      budget.end(run.item.cid());
    }
  }

  private void checkLimit(Run run, long bytes) {
    // The limit rises if an owner with more quota requests the CID meanwhile.
    WorkItem latest = table.current(run);
    if (bytes > run.item.bytesMax() && bytes > latest.bytesMax()) {
      throw new TooLargeException(bytes);
    }
    budget.progress(latest, bytes);
  }

  private DiskBudget.Claim claimSpace(Run run) {
    String cid = run.item.cid();
    if (!run.item.recursive()) {
      return disk.claimBlock(run);
    }
    try {
      DiskBudget.Claim claim =
          disk.claimDag(run, Cid.parse(cid), found -> scrubber.record(cid, List.of(found)));
      restorer.forgetShortfall(cid);
      return claim;
    } catch (ProblemException e) {
      if (run.task.restored && DaemonProblem.is(e, ErrorCodes.DISK_FULL)) {
        restorer.recordShortfall(cid);
      }
      throw e;
    }
  }

  private void fetchWithinLimit(Run run) {
    budget.begin(run.item);
    try (DiskBudget.Claim claim = claimSpace(run)) {
      try {
        fetch(run, claim);
      } catch (ProblemException e) {
        if (DaemonProblem.isDiskFull(e)) {
          claim.ranOut();
        }
        throw e;
      }
    } catch (TooLargeException e) {
      // Kubo reports its last progress after it has pinned. The server then has to order the unpin.
      if (!daemon.holds(run.item.cid(), run.item.recursive())) {
        throw e;
      }
    } finally {
      budget.end(run.item.cid());
    }
  }

  private void fetch(Run run, DiskBudget.Claim claim) {
    WorkItem item = run.item;
    if (!updated(item)) {
      daemon.pinAdd(
          RpcCall.once("pin/add"),
          item.cid(),
          item.recursive(),
          run::progress,
          bytes -> {
            claim.progress(bytes);
            run.fetchedBytes = bytes;
            checkLimit(run, bytes);
          },
          run::blocked);
    }
  }

  /// Tries `pin update`, which skips the blocks shared with an existing pin. It reports no progress
  /// and so looks stalled, which is why retries and items with a size limit use `pin add`.
  private boolean updated(WorkItem item) {
    String from = item.updateFrom();
    if (from == null
        || !item.recursive()
        || item.attempts() > 0
        || item.bytesMax() != WorkItem.UNLIMITED) {
      return false;
    }
    try {
      daemon.pinUpdate(from, item.cid());
      return true;
    } catch (ProblemException e) {
      if (DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)
          || DaemonProblem.is(e, ErrorCodes.NOT_PINNED)
          || DaemonProblem.is(e, ErrorCodes.DAEMON_TIMEOUT)) {
        return daemon.holds(item.cid(), true);
      }
      throw e;
    }
  }

  /// Handles a failed call. Returns the stage to queue the item for, or null if it has ended.
  private @Nullable Stage recover(Run run, ProblemException failure) {
    Run.Stop stop = run.stopped();
    if (stop == Run.Stop.CANCELLED) {
      counters.count(Counter.CANCELLED);
      return null;
    }
    if (stop == Run.Stop.PREEMPTED) {
      return run.stage;
    }
    if (stop == Run.Stop.DIVERTED) {
      return Stage.RESTORE;
    }
    if (stop == Run.Stop.NO_SPACE) {
      failed(run, DiskBudget.NO_SPACE + "the fetch would use the disk's reserve");
      return null;
    }
    if (DaemonProblem.isDiskFull(failure)) {
      disk.writeFailed();
    }
    boolean unreachable = DaemonProblem.is(failure, ErrorCodes.DAEMON_UNREACHABLE);
    if (unreachable) {
      watch.lost(failure);
    }
    // The monitor may already have reached the daemon again.
    if (unreachable || !watch.state().up()) {
      if (run.stage == Stage.UNPIN) {
        return null;
      }
      if (table.countOutage(run) <= OUTAGES_MAX) {
        return Stage.LOCAL;
      }
    }
    boolean fetching = run.stage == Stage.SEARCH || run.stage == Stage.TRANSFER;
    boolean stalled =
        stop == Run.Stop.STALLED
            || (fetching && DaemonProblem.is(failure, ErrorCodes.DAEMON_TIMEOUT));
    String reason = stalled ? run.describe() : writes.describe(failure);
    if (stalled && run.task.restoreFailed) {
      reason += "; the content backup could not be read";
    }
    failed(
        run,
        fetching && !run.item.offline() && damage.has(run.item.cid()) ? DAMAGED + reason : reason);
    return null;
  }

  private void succeeded(Run run) {
    WorkItem item = run.item;
    budget.forget(item.cid());
    stopped.remove(item.cid());
    if (item.action() == WorkItem.Action.UNPIN) {
      report(run, Acknowledgement.of(item, State.UNPINNED, null));
      counters.count(Counter.UNPINNED);
      return;
    }
    Long size = run.sizeBytes;
    boolean small = item.recursive() && run.fetchedBytes > 0 && run.fetchedBytes <= LOCAL_BYTES_MAX;
    if (size == null && (small || item.bytesMax() != WorkItem.UNLIMITED)) {
      size = measure(item);
    }
    report(
        run,
        new Acknowledgement(item.cid(), item.epoch(), State.PINNED, null, size, run.hashed, false));
    counters.count(Counter.PINNED);
    canaries.add(item.cid(), item.recursive());
    if (!run.hashed) {
      scrubber.expectUnhashed();
    }
    if (size == null) {
      sizes.add(item.cid(), item.epoch(), item.recursive());
    }
  }

  /// Measures a pin before it is reported. That saves a second report, and lets the server check
  /// the quota before the owner sees the pin as complete. Returns null if it fails.
  private @Nullable Long measure(WorkItem item) {
    try {
      return item.bytesMax() == WorkItem.UNLIMITED
          ? daemon.smallDagSizes(List.of(item.cid())).getFirst()
          : daemon.pinSize(item.cid(), item.recursive());
    } catch (ProblemException e) {
      LOG.log(Level.DEBUG, "cannot measure a pin now; retrying later: cid=" + item.cid(), e);
      return null;
    }
  }

  private void failed(Run run, String reason) {
    WorkItem item = run.item;
    boolean intact = run.hashed && !damage.has(item.cid());
    report(
        run,
        new Acknowledgement(item.cid(), item.epoch(), State.FAILED, reason, null, intact, false));
    counters.count(Counter.FAILED);
    if (reason.startsWith(OUTSIDE)) {
      String line =
          "pin declined: cid="
              + item.cid()
              + ": the peer is draining or outside the pin's storage class";
      throttle.say(OUTSIDE, more -> LOG.log(Level.INFO, line + more));
      return;
    }
    String action = run.stage == Stage.UNPIN ? "unpin" : "pin";
    String line =
        "%s failed: cid=%s attempt=%d: %s"
            .formatted(action, item.cid(), item.attempts() + 1, reason);
    throttle.say(run.stage.name(), more -> LOG.log(Level.WARNING, line + more));
  }

  private void report(Run run, Acknowledgement acknowledgement) {
    run.end();
    if (!outbox.add(acknowledgement.withRoot(run.rootBytes()))) {
      counters.count(Counter.DROPPED);
    }
  }
}
