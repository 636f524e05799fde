package dev.pinfold.agent.verify;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.Drift;
import dev.pinfold.agent.protocol.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Sends differences to the server in batches. Not thread-safe.
final class DriftReport {

  private final String peer;
  private final Coordinator coordinator;
  private final int batch;
  private final VerifiedBuckets verified;
  private final Consumer<Placement> onConfirmed;
  private final List<Drift> gathered = new ArrayList<>();
  private long missing;
  private long extra;
  private long adopted;

  DriftReport(
      String peer,
      Coordinator coordinator,
      int batch,
      VerifiedBuckets verified,
      Consumer<Placement> onConfirmed) {
    this.peer = peer;
    this.coordinator = coordinator;
    this.batch = batch;
    this.verified = verified;
    this.onConfirmed = onConfirmed;
  }

  void add(Drift drift) {
    gathered.add(drift);
    if (gathered.size() == batch) {
      send();
    }
  }

  /// Sends the buffered differences.
  void send() {
    if (gathered.isEmpty()) {
      return;
    }
    List<Drift.Answer> answers = coordinator.drift(peer, List.copyOf(gathered));
    for (int i = 0; i < answers.size() && i < gathered.size(); i++) {
      Drift drift = gathered.get(i);
      Drift.Action action = answers.get(i).action();
      if (action != Drift.Action.IGNORED) {
        verified.invalidate(drift.cid());
      }
      Long epoch = answers.get(i).measureEpoch();
      if (epoch != null) {
        onConfirmed.accept(Placement.pinned(drift.cid(), true, epoch));
      }
      switch (action) {
        case QUEUED -> {
          if (drift.held()) {
            extra++;
          } else {
            missing++;
          }
        }
        case SETTLED -> adopted += drift.held() ? 1 : 0;
        // The pin was not made by Pinfold.
        case IGNORED -> verified.foreign(drift.cid());
      }
    }
    gathered.clear();
  }

  /// Returns the number of assigned pins that the daemon turned out to have already.
  long adopted() {
    return adopted;
  }

  /// Returns the number of missing pins that were queued.
  long missing() {
    return missing;
  }

  /// Returns the number of unwanted pins that were queued for removal.
  long extra() {
    return extra;
  }
}
