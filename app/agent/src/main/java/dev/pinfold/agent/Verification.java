package dev.pinfold.agent;

import dev.pinfold.agent.KuboClient.PinKind;
import dev.pinfold.base.ProblemException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// One comparison of the daemon's pins with the server's placements. Reports the differences to the
/// server. Not thread-safe.
final class Verification {

  /*
   * How, in bounded memory, while both sides change:
   *
   * 1. The daemon's recursive and direct pins are streamed into a PinSet. If they are too many, the
   *    number of slices is doubled, and each slice takes all steps on its own.
   * 2. The placements are paged through; each marks its CID in the set. A placement that is pinned
   *    and not in the set, or there alone where all below it is wanted, too, is asked for at the
   *    daemon by its CID: the stream may have been cut off, or the pin may be younger than the
   *    stream. Only if the daemon says no is it missing.
   * 3. If something is left unmarked, the daemon's recursive pins are streamed once more, and those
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
  record Result(long held, long placements, long missing, long extra, long adopted, int passes) {}

  private static final Logger LOG = System.getLogger(Verification.class.getName());
  private static final int SLICES_MAX = 1 << 10;
  private static final List<PinKind> OWN_KINDS = List.of(PinKind.RECURSIVE, PinKind.DIRECT);

  private final String peer;
  private final AgentOptions.Limits limits;
  private final KuboClient daemon;
  private final Coordinator coordinator;
  private final Predicate<String> busy;
  private final Consumer<Placement> onConfirmed;
  private final RandomGenerator random;

  private long held;
  private long placements;
  private long missing;
  private long extra;
  private long adopted;

  /// @param busy whether the agent works on a CID
  /// @param onConfirmed receives each pinned placement that the daemon has
  Verification(
      AgentOptions options,
      KuboClient daemon,
      Coordinator coordinator,
      Predicate<String> busy,
      Consumer<Placement> onConfirmed,
      RandomGenerator random) {
    this.peer = options.peer();
    this.limits = options.limits();
    this.daemon = daemon;
    this.coordinator = coordinator;
    this.busy = busy;
    this.onConfirmed = onConfirmed;
    this.random = random;
  }

  Result run() {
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
      for (PinKind kind : OWN_KINDS) {
        list(
            kind,
            pin -> {
              pins.add(pin.cid(), kind == PinKind.RECURSIVE);
              if (pins.size() > limits.comparedPins()) {
                throw new FullException();
              }
            });
      }
      return true;
    } catch (FullException e) {
      return false;
    }
  }

  /// Streams the daemon's pins. Kubo aborts the list at an unreadable pin. The remaining pins then
  /// count as unlisted and are checked individually.
  private void list(PinKind kind, Consumer<KuboClient.HeldPin> consumer) {
    try {
      daemon.pinLs(kind, consumer);
    } catch (ProblemException e) {
      if (!DaemonProblem.is(e, DaemonProblem.FAILED)) {
        throw e;
      }
      LOG.log(Level.WARNING, "the daemon's pin list ended with an error: " + DaemonProblem.text(e));
    }
  }

  private void compare(PinSet pins) {
    DriftReport report = new DriftReport(peer, coordinator, limits.batch());
    String after = null;
    do {
      Placement.Page page = coordinator.placements(peer, after, limits.page());
      for (Placement placement : page.placements()) {
        if (pins.covers(placement.cid())) {
          compare(placement, pins, report);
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
        } else if (!busy.test(cid) && !daemon.holds(cid, placement.recursive())) {
          report.add(new Drift(cid, false));
        }
      }
      case PINNING, UNPIN_QUEUED, UNPINNING -> pins.mark(cid, false);
      // Left unmarked, so that it is reported if the daemon has the pin. After an import, this
      // settles in minutes a queue that would take hours to pin individually.
      case QUEUED, FAILED -> {}
    }
  }

  private void reportUnmarked(PinSet pins, DriftReport report) {
    list(
        PinKind.RECURSIVE,
        pin -> {
          if (pins.unmarked(pin.cid()) && !busy.test(pin.cid())) {
            report.add(new Drift(pin.cid(), true));
          }
        });
  }
}
