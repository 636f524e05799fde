package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Digests;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Placement;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.content.blocks.GuardNode;
import dev.pinfold.content.kubo.DaemonProblem;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboClient.PinKind;
import dev.pinfold.model.PinDigests;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One comparison of the daemon's pins with the server's placements. Reports the differences to the
/// server. Not thread-safe.
public final class Verification {

  /*
   * How, in bounded memory, while both sides change:
   *
   * 0. A periodic verification first drops the buckets whose digests show no drift. The other steps
   *    cover only the remaining buckets, and usually none remain.
   * 1. The daemon's recursive and direct pins are streamed into a PinSet. If they are too many, the
   *    number of slices is doubled, and each slice takes all steps on its own.
   * 2. The placements are paged through; each marks its CID in the set. A placement that is pinned
   *    and not in the set, or there alone where all below it is wanted, too, is asked for at the
   *    daemon by its CID: the stream may have been cut off, or the pin may be younger than the
   *    stream. Only if the daemon says no is it missing.
   * 3. If something is left unmarked, the daemon's pins are streamed once more, and those
   *    unmarked are extra. A pin that was removed in the meantime is not in the second stream; one
   *    whose placement was added in the meantime is sorted out by the server, which looks again at
   *    each difference. Direct pins are not reported: they may be less than what is wanted, and
   *    making them again costs next to nothing.
   * 4. CIDs that the agent is busy with are left alone: their acknowledgements tell the server.
   */

  /// The totals of a verification.
  ///
  /// @param adopted pins that the daemon already had when they were assigned
  /// @param passes the number of slices processed
  public record Result(
      long held, long placements, long missing, long extra, long adopted, int passes) {}

  /// Receives the details of a comparison. An exception ends the verification.
  public interface Observer {
    Observer NONE = new Observer() {};

    /// Receives each placement, even if the agent is working on it.
    ///
    /// @param listed whether the daemon's list has the pin in the required mode
    default void placed(Placement placement, boolean listed) {}

    /// Receives each pin of the daemon that no settled placement explains, while the daemon's list
    /// is being read. Guards and the CIDs that the agent is working on are omitted.
    default void unplaced(String cid, boolean recursive) {}

    /// Receives each pin of the daemon whose placement has failed on a quota, even if the agent is
    /// working on it.
    default void excess(String cid, long epoch) {}

    /// Runs at the end.
    ///
    /// @param complete false if the daemon has aborted a list
    default void finished(boolean complete) {}
  }

  private static final Logger LOG = System.getLogger(Verification.class.getName());
  private static final int SLICES_MAX = 1 << 10;

  /// Work in flight makes its buckets differ for a moment, so a difference is measured again.
  private static final int SAMPLES_MAX = 3;

  private static final List<PinKind> OWN_KINDS = List.of(PinKind.RECURSIVE, PinKind.DIRECT);

  private final String peer;
  private final AgentOptions.Limits limits;
  private final KuboClient daemon;
  private final Coordinator coordinator;
  private final Predicate<String> busy;
  private final Consumer<Placement> onConfirmed;
  private final Predicate<Placement> adoptable;
  private final RandomGenerator random;
  private final VerifiedBuckets verified;
  private final PinFilter filter;

  /// The buckets to compare.
  private final BitSet buckets = PinDigests.allBuckets();

  /// The first complete sample of the comparison; null if there is none.
  private VerifiedBuckets.@Nullable Sample sample;

  /// Whether the daemon has ended a pin list with an error.
  private boolean truncated;

  private final List<Observer> observers = new ArrayList<>();
  private long held;
  private long placements;
  private long missing;
  private long extra;
  private long adopted;

  /// @param busy whether the agent works on a CID
  /// @param onConfirmed receives each pinned placement that the daemon has
  /// @param adoptable whether an unsettled placement that the daemon has may be reported as held
  public Verification(
      AgentOptions options,
      KuboClient daemon,
      Coordinator coordinator,
      Predicate<String> busy,
      Consumer<Placement> onConfirmed,
      Predicate<Placement> adoptable,
      RandomGenerator random,
      VerifiedBuckets verified,
      PinFilter filter) {
    this.peer = options.peer();
    this.limits = options.limits();
    this.daemon = daemon;
    this.coordinator = coordinator;
    this.busy = busy;
    this.onConfirmed = onConfirmed;
    this.adoptable = adoptable;
    this.random = random;
    this.verified = verified;
    this.filter = filter;
  }

  /// Compares the buckets whose digests show possible drift.
  public Result runOnChanged() {
    for (int i = 0; i < SAMPLES_MAX && verified.hasAny(buckets); i++) {
      VerifiedBuckets.Sample now = listAll((_, _) -> {});
      if (now == null) {
        break;
      }
      buckets.andNot(verified.unchanged(now));
    }
    return buckets.isEmpty() ? new Result(0, 0, 0, 0, 0, 0) : run();
  }

  /// Adds an observer, and returns this verification.
  public Verification observedBy(Observer observer) {
    observers.add(observer);
    return this;
  }

  /// Compares all pins.
  public Result run() {
    verified.begin(buckets);
    long salt = random.nextLong();
    int slices = 1;
    int slice = 0;
    while (slice < slices) {
      PinSet pins = new PinSet(salt, slices, slice);
      if (!fill(pins) && slices < SLICES_MAX) {
        // Each slice splits into two, so completed slices need not be repeated.
        slices *= 2;
        slice *= 2;
        continue;
      }
      held += pins.size();
      compare(pins);
      slice++;
    }
    observers.forEach(observer -> observer.finished(!truncated));
    if (sample != null) {
      verified.end(sample);
    }
    return new Result(held, placements, missing, extra, adopted, slices);
  }

  /// Aborts a pin list that does not fit in memory.
  private static final class FullException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    FullException() {
      super("full", null, false, false);
    }
  }

  /// Returns false if the daemon has too many pins for the set.
  private boolean fill(PinSet pins) {
    try {
      VerifiedBuckets.Sample now =
          listAll((cid, recursive) -> {
            if (isCompared(cid)) {
              pins.add(cid, recursive);
            }
            if (pins.size() > limits.comparedPins()) {
              throw new FullException();
            }
          });
      // A later slice's sample could hide a loss in a slice that is already compared.
      if (held == 0 && placements == 0) {
        sample = now;
      }
      return true;
    } catch (FullException e) {
      return false;
    }
  }

  private boolean isCompared(String cid) {
    return buckets.get(PinDigests.bucket(cid));
  }

  /// Streams the daemon's recursive and direct pins, and measures the offsets of the digests.
  ///
  /// @return null if the server has no digests or the daemon's list is incomplete
  private VerifiedBuckets.@Nullable Sample listAll(BiConsumer<String, Boolean> consumer) {
    Digests server = coordinator.digests(peer);
    VerifiedBuckets.Sample now = server == null ? null : new VerifiedBuckets.Sample(server);
    filter.beginList();
    for (PinKind kind : OWN_KINDS) {
      list(
          kind,
          pin -> {
            filter.add(pin.cid());
            consumer.accept(pin.cid(), kind == PinKind.RECURSIVE);
            if (now != null) {
              now.add(pin.cid(), kind == PinKind.RECURSIVE);
            }
          });
    }
    filter.endList(!truncated);
    return truncated ? null : now;
  }

  /// Streams the daemon's pins. Kubo aborts the list at an unreadable pin. The remaining pins then
  /// count as unlisted and are checked individually.
  private void list(PinKind kind, Consumer<KuboClient.HeldPin> consumer) {
    try {
      daemon.pinLs(kind, consumer);
    } catch (ProblemException e) {
      truncated = true;
      if (!DaemonProblem.is(e, ErrorCodes.DAEMON_FAILED)) {
        throw e;
      }
      LOG.log(Level.WARNING, "the daemon's pin list ended with an error: " + DaemonProblem.text(e));
    }
  }

  private void compare(PinSet pins) {
    DriftReport report = new DriftReport(peer, coordinator, limits.batch(), verified, onConfirmed);
    String after = null;
    do {
      Placement.Page page = coordinator.placements(peer, buckets, after, limits.page());
      for (Placement placement : page.placements()) {
        if (isCompared(placement.cid()) && pins.covers(placement.cid())) {
          compare(placement, pins, report);
          boolean listed = pins.contains(placement.cid(), placement.recursive());
          observers.forEach(observer -> observer.placed(placement, listed));
        }
      }
      after = page.next();
    } while (after != null);
    if (pins.unmarked() > 0) {
      reportUnmarked(pins, report);
    }
    report.send();
    missing += report.missing();
    extra += report.extra();
    adopted += report.adopted();
  }

  private void compare(Placement placement, PinSet pins, DriftReport report) {
    placements++;
    String cid = placement.cid();
    switch (placement.status()) {
      case PINNED -> {
        if (pins.mark(cid, placement.recursive())) {
          onConfirmed.accept(placement);
        } else if (busy.test(cid)) {
          verified.invalidate(cid);
        } else if (!daemon.provides(cid, placement.recursive())) {
          report.add(new Drift(cid, false));
        }
      }
      case PINNING -> pins.mark(cid, false);
      case UNPIN_QUEUED, UNPINNING -> {
        if (pins.mark(cid, false)) {
          // Cancelling the unpin changes no digest, and a peer outside the class gets no work.
          verified.invalidate(cid);
        }
      }
      // Left unmarked, so that it is reported if the daemon has the pin. After an import, this
      // settles in minutes a queue that would take hours to pin individually.
      case QUEUED, FAILED -> {
        Long excess = placement.excessEpoch();
        if (excess != null && pins.mark(cid, false)) {
          observers.forEach(observer -> observer.excess(cid, excess));
          verified.invalidate(cid);
        } else if (pins.unmarked(cid) && (busy.test(cid) || !adoptable.test(placement))) {
          pins.mark(cid, false);
          verified.invalidate(cid);
        } else if (pins.unmarked(cid) && placement.status() == Placement.Status.FAILED) {
          // The server ignores content over a quota while its unpin may still be in flight.
          verified.invalidate(cid);
        }
      }
    }
  }

  private void reportUnmarked(PinSet pins, DriftReport report) {
    for (PinKind kind : OWN_KINDS) {
      boolean recursive = kind == PinKind.RECURSIVE;
      list(
          kind,
          pin -> {
            String cid = pin.cid();
            if (pins.unmarked(cid) && !busy.test(cid) && GuardNode.label(cid) == null) {
              if (recursive) {
                report.add(new Drift(cid, true));
              }
              observers.forEach(observer -> observer.unplaced(cid, recursive));
            }
          });
    }
  }
}
