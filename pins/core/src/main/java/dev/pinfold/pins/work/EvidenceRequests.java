package dev.pinfold.pins.work;

import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.assessment.ReplicaCheck;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Asks the holders of a pin for the hashes and syncs that the release of a replaced root or of an
/// upload's temporary pin waits for. Callers repeat their requests. Thread-safe.
///
/// @param requestChecks asks a peer to check its replicas of some pins
public record EvidenceRequests(
    Arrivals arrivals,
    Supplier<Confirmations> fleet,
    BiConsumer<ReplicaCheck, List<Pin>> requestChecks,
    Clock clock) {

  /// Requests the evidence for [Assessment#isSafeFor].
  public void forRequest(Pin pin, RequestRef request, Instant since) {
    Assessment assessment = Assessment.of(pin, fleet.get(), clock.instant());
    request(pin, assessment, assessment.checksFor(request, since));
  }

  /// Requests the evidence for [Assessment#hasSafeMinimum].
  public void forMinimum(Pin pin, Instant since) {
    Assessment assessment = Assessment.of(pin, fleet.get(), clock.instant());
    request(pin, assessment, assessment.checksForMinimum(since));
  }

  /// Requests only the syncs.
  public void forSyncs(Pin pin) {
    request(pin, Assessment.of(pin, fleet.get(), clock.instant()), List.of());
  }

  private void request(Pin pin, Assessment assessment, List<ReplicaCheck> checks) {
    Instant now = clock.instant();
    for (ReplicaCheck check : checks) {
      requestChecks.accept(check, List.of(pin));
      arrivals.requestSync(check.peer(), now);
    }
    assessment.unsynced().forEach(peer -> arrivals.requestSync(peer, now));
  }
}
