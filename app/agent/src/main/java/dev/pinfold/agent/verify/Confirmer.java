package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.Heartbeats;
import dev.pinfold.agent.session.Outbox;
import dev.pinfold.base.Backoff;
import dev.pinfold.base.LogText;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Seldom;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Confirms the peer's replicas after an outage or a restart, and then keeps reporting up to which
/// time they are on disk. The server relies on both before it lets another peer unpin.
public final class Confirmer {

  private static final Logger LOG = System.getLogger(Confirmer.class.getName());

  /// Four times the age at which Linux writes a modified page by default.
  private static final Duration WRITEBACK = Duration.ofMinutes(2);

  private final AgentOptions options;
  private final KuboClient daemon;
  private final SyncingCoordinator coordinator;
  private final ConfirmationState state;
  private final Scrubber scrubber;
  private final Outbox outbox;
  private final Heartbeats heartbeats;
  private final Backoff backoff;
  private final Seldom throttle = new Seldom();

  public Confirmer(
      AgentOptions options,
      KuboClient daemon,
      SyncingCoordinator coordinator,
      ConfirmationState state,
      Scrubber scrubber,
      Outbox outbox,
      Heartbeats heartbeats,
      Backoff backoff) {
    this.options = options;
    this.daemon = daemon;
    this.coordinator = coordinator;
    this.state = state;
    this.scrubber = scrubber;
    this.outbox = outbox;
    this.heartbeats = heartbeats;
    this.backoff = backoff;
  }

  /// Runs the requested confirmations until the thread is interrupted.
  public void confirmRepeatedly() throws InterruptedException {
    while (true) {
      ConfirmationState.Round round = state.awaitRound();
      scrubber.awaitLoaded();
      // A pin that was completed before the outage must be listed, or it would escape the check.
      outbox.awaitDelivery();
      // A restored store can have pinned placements that the last search did not see.
      scrubber.searchAgain();
      confirm(round);
    }
  }

  private void confirm(ConfirmationState.Round round) throws InterruptedException {
    String after = null;
    while (state.isCurrent(round)) {
      try {
        after = confirmPage(after);
        backoff.reset();
        if (after == null) {
          state.completed(round);
          heartbeats.hurry();
          return;
        }
      } catch (ProblemException e) {
        if (!Thread.currentThread().isInterrupted()) {
          throttle.say(
              "confirm",
              more ->
                  LOG.log(
                      Level.INFO,
                      "the confirmation of replicas was interrupted and will resume: "
                          + LogText.line(e)
                          + more));
        }
        Thread.sleep(backoff.next());
      }
    }
  }

  /// Reports the lost replicas of one page, and returns the cursor of the next page.
  private @Nullable String confirmPage(@Nullable String after) throws InterruptedException {
    Placement.Page page = coordinator.placements(options.peer(), after, options.limits().page());
    List<String> lost = new ArrayList<>();
    for (Placement placement : page.placements()) {
      if (placement.status() == Placement.Status.PINNED && !isPresent(placement)) {
        lost.add(placement.cid());
      }
    }
    if (!lost.isEmpty()) {
      report(lost);
    }
    return page.next();
  }

  private void report(List<String> lost) {
    List<String> queued = new ArrayList<>();
    for (Drift.Answer answer : scrubber.reportLost(lost)) {
      if (answer.action() == Drift.Action.IGNORED) {
        scrubber.forget(answer.cid());
      } else if (answer.action() == Drift.Action.QUEUED) {
        queued.add(answer.cid());
      }
    }
    // The other replicas were unpinned or reassigned after their page was read.
    if (!queued.isEmpty()) {
      String message =
          "replicas are missing or damaged: count=" + queued.size() + " first=" + queued.getFirst();
      throttle.say("lost", more -> LOG.log(Level.WARNING, message + more));
    }
  }

  /// Reads the root of a replica, or all blocks if they may be damaged.
  private boolean isPresent(Placement placement) throws InterruptedException {
    String cid = placement.cid();
    boolean suspect = placement.check() || scrubber.isDamaged(cid);
    return daemon.provides(cid, placement.recursive())
        && scrubber.inspect(cid, suspect && placement.recursive());
  }

  /// Advances the reported sync time after each heartbeat, until the thread is interrupted. The
  /// disk needs a sync only after a confirmation, or if a replica was reported without one.
  public void syncRepeatedly() throws InterruptedException {

    while (true) {
      ConfirmationState.Sync sync = state.awaitSync();
      if (sync.dirty() && !awaitDisk()) {
        state.markDirty();
        continue;
      }
      while (scrubber.isSearching()) {
        Thread.sleep(options.times().probe());
      }
      try {
        // The reported time also states that the daemon was still up.
        KuboClient.Id _ = daemon.id();
        if (state.synced(sync)) {
          heartbeats.hurry();
        }
      } catch (ProblemException e) {
        LOG.log(
            Level.DEBUG,
            "cannot reach the daemon after a sync; retrying after the next heartbeat",
            e);
      }
    }
  }

  /// Returns whether the daemon's earlier writes are on disk.
  private boolean awaitDisk() throws InterruptedException {
    try {
      if (!coordinator.sync()) {
        Thread.sleep(WRITEBACK);
      }
      return true;
    } catch (ProblemException e) {
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException().initCause(e);
      }
      String line = "cannot sync the daemon's disk: " + DaemonProblem.text(e);
      throttle.say("sync", more -> LOG.log(Level.WARNING, line + more));
      return false;
    }
  }
}
