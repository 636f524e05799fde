package dev.pinfold.pins.service;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.SurplusRule;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Applies the [SurplusRule] to the work that one poll would hand to a peer. Not thread-safe.
final class UnpinGate {

  private final PinService service;
  private final Peers peers;
  private final String peer;
  private final Instant now;
  private final Set<Cid> needed = new LinkedHashSet<>();
  private final Map<String, List<Pin>> checks = new LinkedHashMap<>();
  private final Set<String> awaited = new LinkedHashSet<>();

  UnpinGate(PinService service, Peers peers, String peer, Instant now) {
    this.service = service;
    this.peers = peers;
    this.peer = peer;
    this.now = now;
  }

  /// Returns whether the peer's work on a pin may be handed out.
  boolean admits(Pin pin) {
    if (peers.sharesDaemon(peer)) {
      return false;
    }
    if (!SurplusRule.isLeaving(pin, peer)) {
      return true;
    }
    Confirmations confirmations = peers.confirmations();
    SurplusRule.Verdict verdict = SurplusRule.judge(pin, peer, confirmations, now);
    if (confirmations.isLive(peer)) {
      switch (verdict) {
        case KEEP -> needed.add(pin.cid());
        case WAIT -> {
          awaited.addAll(pin.allocations());
          for (String keeper : SurplusRule.toHash(pin, peer, confirmations)) {
            checks.computeIfAbsent(keeper, _ -> new ArrayList<>()).add(pin);
          }
        }
        case PROCEED -> {}
      }
    }
    return verdict == SurplusRule.Verdict.PROCEED;
  }

  /// Cancels the unpins that have lost their justification, and asks for the awaited checks and
  /// syncs.
  void finish() {
    checks.forEach((keeper, pins) -> peers.checks().requestUnlessPending(keeper, pins, now));
    awaited.forEach(keeper -> service.arrivals().requestSync(keeper, now));
    if (!needed.isEmpty()) {
      // After a failure the unpin is still queued, so the next poll repeats this.
      service.apply(
          needed.stream()
              .map(cid -> Submission.of(new Command.Assign(cid, peers.allocator(), null, null)))
              .toList());
    }
  }
}
