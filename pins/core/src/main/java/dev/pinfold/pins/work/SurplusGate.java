package dev.pinfold.pins.work;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.ReplicaCheck;
import dev.pinfold.pins.rules.SurplusRule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies the [SurplusRule] to the unpins of one poll. Not thread-safe.
public final class SurplusGate implements WorkGates.Gate {

  private final PinWriter writer;
  private final Arrivals arrivals;
  private final Supplier<Confirmations> confirmed;
  private final BiConsumer<ReplicaCheck, List<Pin>> requestChecks;
  private final String peer;
  private final Instant now;
  private final Set<Cid> needed = new LinkedHashSet<>();
  private final Map<ReplicaCheck, List<Pin>> checks = new LinkedHashMap<>();
  private final Set<String> awaited = new LinkedHashSet<>();

  /// @param requestChecks asks a peer to check its replicas of some pins
  public SurplusGate(
      PinWriter writer,
      Arrivals arrivals,
      Supplier<Confirmations> confirmed,
      BiConsumer<ReplicaCheck, List<Pin>> requestChecks,
      String peer,
      Instant now) {
    this.writer = writer;
    this.arrivals = arrivals;
    this.confirmed = confirmed;
    this.requestChecks = requestChecks;
    this.peer = peer;
    this.now = now;
  }

  @Override
  public WorkGates.@Nullable Verdict judge(Pin pin) {
    if (!SurplusRule.isLeaving(pin, peer)) {
      return null;
    }
    Confirmations confirmations = confirmed.get();
    Assessment assessment = Assessment.of(pin, confirmations, now);
    Instant decided = Objects.requireNonNull(pin.placements().get(peer)).assigned();
    SurplusRule.Verdict verdict = SurplusRule.judge(assessment, peer, decided);
    if (confirmations.isLive(peer)) {
      switch (verdict) {
        case KEEP -> needed.add(pin.cid());
        case WAIT -> {
          pin.placements().keySet().stream()
              .filter(other -> !SurplusRule.isLeaving(pin, other))
              .forEach(awaited::add);
          for (ReplicaCheck check : assessment.checksToUnpin(peer, decided)) {
            checks.computeIfAbsent(check, _ -> new ArrayList<>()).add(pin);
          }
        }
        case PROCEED -> {}
      }
    }
    return verdict == SurplusRule.Verdict.PROCEED ? null : WorkGates.Verdict.WITHHOLD;
  }

  @Override
  public Duration retryDelay() {
    return awaited.isEmpty() ? Duration.ZERO : arrivals.syncInterval().dividedBy(2);
  }

  /// Cancels the work that has lost its justification, and asks for the awaited checks and syncs.
  @Override
  public void finish() {
    checks.forEach(requestChecks);
    awaited.forEach(keeper -> arrivals.requestSync(keeper, now));
    if (!needed.isEmpty()) {
      // After a failure the unpin is still queued, so the next poll repeats this.
      writer.apply(
          needed.stream()
              .map(cid -> Submission.of(new Command.Assign(cid, writer.allocator(), null, null)))
              .toList());
    }
  }
}
