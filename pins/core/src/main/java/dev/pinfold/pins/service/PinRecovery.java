package dev.pinfold.pins.service;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.hosts.ReadFailure;
import dev.pinfold.pins.work.Arrivals;
import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The `recover` operation: retries failed placements, and has the agents confirm with their
/// daemons the placements that are recorded as pinned. Missing content is pinned again.
///
/// Thread-safe.
public final class PinRecovery {

  /// How long a caller waits for the results. Later results are still applied.
  private static final Duration RESULT_TIMEOUT = Duration.ofSeconds(3);

  private final PinService service;
  private final PinStore store;
  private final Arrivals arrivals;
  private final Peers peers;

  PinRecovery(PinService service, PinStore store, Arrivals arrivals, Peers peers) {
    this.service = service;
    this.store = store;
    this.arrivals = arrivals;
    this.peers = peers;
  }

  /// Recovers one pin, and returns it with the results of the agents connected to this server.
  ///
  /// @param only the peer on which to recover it; null for all peers
  /// @throws ProblemException `not_pinned`
  public Pin recover(Cid cid, @Nullable String only) {
    return recover(cid, only, _ -> true);
  }

  /// Recovers one pin, but retries the rejected requests of the selected owners only.
  public Pin recover(Cid cid, @Nullable String only, IntPredicate owners) {
    Pin pin = service.recover(List.of(cid), only, owners).getFirst().orThrow().pin();
    if (pin == null) {
      throw PinService.notPinned();
    }
    List<String> holders =
        pin.placements().entrySet().stream()
            .filter(entry -> entry.getValue().status() == PlacementStatus.PINNED)
            .map(entry -> entry.getKey())
            .filter(peer -> (only == null || only.equals(peer)) && peers.isAvailable(peer))
            .toList();
    if (holders.isEmpty()) {
      return pin;
    }
    List<String> local = holders.stream().filter(arrivals::isSubscribed).toList();
    try {
      peers.checks().await(local, cid, RESULT_TIMEOUT, () -> request(holders, pin));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The server is shutting down."),
          e);
    }
    Pin checked = store.pin(cid);
    return checked == null ? pin : checked;
  }

  /// Has an agent check the replica that a gateway could not read, and report any damage. Does not
  /// wait.
  public void check(ReadFailure failure) {
    String peer = failure.peer();
    if (peers.find(peer) == null) {
      return;
    }
    if (failure.pin() == null) {
      peers.scrubs().requestAfterErrors(peer, false);
      return;
    }
    Pin pin = store.pin(Cid.parse(failure.pin()));
    Placement placement = pin == null ? null : pin.placements().get(peer);
    if (pin != null && placement != null && placement.status() == PlacementStatus.PINNED) {
      request(List.of(peer), pin);
    }
  }

  private void request(List<String> holders, Pin pin) {
    for (String peer : holders) {
      peers.checks().request(peer, pin.cid(), pin.mode());
      arrivals.requestHeartbeat(peer);
    }
  }

  /// Has every available agent compare all of its placements with its daemon. Does not wait.
  public void verifyAllPeers() {
    peers.all().forEach(peer -> verify(peer.id()));
  }

  /// Has one agent, if it is available, compare all of its placements with its daemon.
  public void verify(String peer) {
    // An agent verifies all pins anyway when it or its daemon returns.
    if (peers.isAvailable(peer)) {
      peers.checks().requestAll(peer);
      arrivals.requestHeartbeat(peer);
    }
  }
}
