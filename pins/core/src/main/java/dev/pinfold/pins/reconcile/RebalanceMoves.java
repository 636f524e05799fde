package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.Submission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// Starts the moves of a rebalance within the windows and the rate limit, and follows each until
/// its source is released. Until then the counters include both replicas.
///
/// Not thread-safe.
final class RebalanceMoves implements MoveFinder.Sink {

  private static final int PENDING_MAX = 50_000;

  /// Unused rate accumulates for this long, which covers the pause between two steps.
  private static final Duration BURST = Duration.ofSeconds(2);

  private record Move(String from, long bytes) {}

  private record Assignment(Command command, String to) {}

  private final ReconcilerContext context;
  private final Map<Cid, Move> pending = new LinkedHashMap<>();
  private final List<Assignment> batch = new ArrayList<>();

  /// The bytes of the copies that each peer will retry, which its counters omit.
  private final Map<String, Long> failedBytes = new HashMap<>();

  private String failure = "";
  private Balance balance;
  private FleetState state;
  private long bytesPerSecond;

  /// The bytes that the rate limit allows now. A large pin makes it negative.
  private double allowance;

  /// The moves that have finished since the caller last reset these fields.
  long finishedPins;

  long finishedBytes;

  /// Whether a move was started since the caller last reset this field.
  boolean found;

  /// Continues the moves that are in flight, for example from before a failover.
  RebalanceMoves(ReconcilerContext context, FleetState state) {
    this.context = context;
    this.state = state;
    context.transfers().adopt(state);
    for (Pin pin : PinBatches.existing(context.store(), List.copyOf(context.transfers().cids()))) {
      String from = PlacementNotes.leaving(pin);
      if (from != null) {
        pending.put(pin.cid(), new Move(from, pin.size()));
      }
    }
    this.balance = measure();
  }

  Balance balance() {
    return balance;
  }

  /// Replaces the model by the current counters.
  void remeasure() {
    balance = measure();
  }

  private Balance measure() {
    Balance measured = new Balance(context.fleet().loads());
    pending.values().forEach(move -> measured.add(move.from(), -move.bytes()));
    failedBytes.forEach(measured::add);
    return measured;
  }

  int pending() {
    return pending.size();
  }

  /// Explains why moves are pending, or returns an empty string if none is.
  String delay() {
    return failure.isEmpty() && !pending.isEmpty() ? "waiting for the last copies" : failure;
  }

  long pendingBytes() {
    return pending.values().stream().mapToLong(Move::bytes).sum();
  }

  /// Removes the moves that have finished or were abandoned.
  void prune(FleetState current) {
    failedBytes.clear();
    failure = "";
    Set<Cid> ended = new LinkedHashSet<>(pending.keySet());
    ended.removeAll(context.transfers().cids());
    for (Pin pin : PinBatches.existing(context.store(), List.copyOf(ended))) {
      Move move = Objects.requireNonNull(pending.get(pin.cid()));
      if (PlacementNotes.leaving(pin) != null) {
        ended.remove(pin.cid());
        pin.placements()
            .forEach((peer, placement) -> {
              if (placement.status() == PlacementStatus.FAILED) {
                failedBytes.merge(peer, pin.size(), Long::sum);
                failure =
                    "waiting for %s on %s: %s".formatted(pin.cid(), peer, placement.waitReason());
              } else if (!current.isLive(peer) && pin.allocations().contains(peer)) {
                failure = "waiting for the peer " + peer + ", which is down";
              }
            });
      } else if (!pin.allocations().contains(move.from())) {
        finishedPins++;
        finishedBytes += move.bytes();
      } else {
        // The target is no longer known, and a continuous rebalance would repeat the move at once.
        context.pins().moveFailed(pin.cid(), "");
      }
    }
    ended.forEach(pending::remove);
    context.pins().refresh(current);
  }

  /// Starts one batch of moves.
  Reconciler.Step step(MoveFinder finder, FleetState current, long rate) {
    long millis = Math.max(0, Duration.between(state.now(), current.now()).toMillis());
    allowance =
        rate == 0
            ? 0
            : Math.min(
                allowance + (double) rate * (double) millis / 1_000,
                (double) rate * (double) BURST.toSeconds());
    bytesPerSecond = rate;
    state = current;
    long before = finder.visited();
    boolean more = true;
    while (more && !isBatchFull() && finder.visited() - before < 500) {
      more = finder.advance(balance, state, this);
    }
    if (batch.isEmpty()) {
      return more ? Reconciler.Step.SCANNED : Reconciler.Step.IDLE;
    }

    List<Assignment> written = List.copyOf(batch);
    batch.clear();
    List<Outcome> outcomes =
        context
            .writer()
            .apply(written.stream().map(each -> Submission.of(each.command())).toList());
    for (int i = 0; i < written.size(); i++) {
      if (outcomes.get(i) instanceof Outcome.Refused) {
        cancel(written.get(i).command().cid(), written.get(i).to());
      }
    }
    return Reconciler.Step.COPIED;
  }

  private boolean isBatchFull() {
    return batch.size() >= PinVisitor.COPIES_PER_STEP
        || batch.stream().map(Assignment::to).distinct().count()
            >= context.pacer().targetsPerStep();
  }

  private void cancel(Cid cid, String to) {
    Move move = Objects.requireNonNull(pending.remove(cid));
    context.transfers().cancel(cid, to, state);
    balance.add(move.from(), move.bytes());
    balance.add(to, -move.bytes());
  }

  @Override
  public boolean isMoving(Cid cid) {
    return pending.containsKey(cid) || context.pins().isBackingOff(cid);
  }

  @Override
  public boolean offer(Pin pin, String from, Stream<String> targets) {
    if (allowance < 0 || pending.size() >= PENDING_MAX) {
      return false;
    }
    // Another target might have to pass the bytes on later, so the pin waits for the emptiest one.
    Transfers transfers = context.transfers();
    String to =
        targets.filter(transfers.stalled(pin, false, state).negate()).findFirst().orElse(null);
    if (to == null) {
      return true;
    }
    if (transfers.busy(pin, false, state).test(to)
        || !transfers.tryStart(pin, List.of(to), state)) {
      return false;
    }
    batch.add(new Assignment(Planner.move(pin, from, to, state), to));

    pending.put(pin.cid(), new Move(from, pin.size()));
    balance.add(from, -pin.size());
    balance.add(to, pin.size());
    allowance -= bytesPerSecond == 0 ? 0 : (double) pin.size();
    found = true;
    return true;
  }
}
