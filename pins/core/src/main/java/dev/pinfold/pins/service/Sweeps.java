package dev.pinfold.pins.service;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reallocates pins by scanning all of them when the set of peers changes.
///
/// A new peer is assigned the pins that all peers should hold and the pins with too few peers.
/// Other peers take over if a lost or removed peer leaves a pin with too few replicas. The return
/// of a peer starts a sweep only if some pin was short of peers in the meantime. The end of the
/// [JoinGracePeriod] also starts one.
///
/// One sweep runs at a time. Its progress is persisted, so it resumes after a restart.
///
/// Thread-safe.
public final class Sweeps {

  private static final String SWEEPS = "sweeps";
  private static final String LOST = "lost";

  /// Marks that the pins follow the rules of this version.
  private static final String RULES = "rules";

  private static final String VERSION = "2";

  private static final int PAGE = 500;
  private static final int SWEEPS_MAX = 20_000;
  private static final JsonMapper JSON = new JsonMapper();

  private final PinService service;
  private final Peers peers;
  private final Registry registry;

  /// Whether peers are recorded as lost, as far as that was looked up.
  private final Map<String, Boolean> lost = new ConcurrentHashMap<>();

  /// Whether the pins are known to follow the rules of this version.
  private boolean current;

  public Sweeps(PinService service, Peers peers, Registry registry) {
    this.service = service;
    this.peers = peers;
    this.registry = registry;
  }

  /// Reasons for a sweep.
  private enum Reason {
    JOINED,
    LOST,
    REMOVED,
    /// A peer that pins were waiting for has returned, or the join grace period has ended.
    SHORT,
    /// The pins were stored under other rules.
    RULES,
    /// Work is due by a clock that was ahead.
    CLOCK
  }

  void joined(String peer) {
    if (service.store().placementCounts(peer).values().stream().anyMatch(count -> count > 0)) {
      peers.gracePeriod().expect();
    }
    begin(Reason.JOINED, peer);
  }

  /// Starts a sweep for a peer that was permanently removed.
  public void removed(String peer) {
    begin(Reason.REMOVED, peer);
  }

  /// @param now the time by the right clock
  void clockSetBack(Instant now) {
    begin(Reason.CLOCK, now.toString());
  }

  /// @param about a peer, or a time, or empty
  private void begin(Reason reason, String about) {
    registry.put(SWEEPS, reason + " " + about, new Progress("").encode());
  }

  /// Records the peers that became lost since the last call.
  void findLost() {
    List<Peer> all = peers.all();
    for (Peer peer : all) {
      boolean isLost = peers.isLost(peer);
      boolean wasLost = lost.computeIfAbsent(peer.id(), id -> registry.get(LOST, id) != null);
      if (isLost && !wasLost) {
        begin(Reason.LOST, peer.id());
        registry.put(LOST, peer.id(), "{}".getBytes(StandardCharsets.UTF_8));
      } else if (!isLost && wasLost) {
        registry.remove(LOST, peer.id());
        begin(Reason.JOINED, peer.id());
      }
      lost.put(peer.id(), isLost);
    }
    lost.keySet().retainAll(all.stream().map(Peer::id).collect(Collectors.toSet()));
  }

  /// Continues a sweep by one page.
  ///
  /// @return whether there was anything to do
  synchronized boolean step() {
    beginShort();
    beginRules();
    peers.gracePeriod().whenOver(() -> begin(Reason.SHORT, ""));
    Map.Entry<String, byte[]> first = registry.list(SWEEPS, "", SWEEPS_MAX).firstEntry();
    return first != null && step(first.getKey(), Progress.decode(first.getValue()));
  }

  /// One sweep does for all peers that are back; for those that return meanwhile, there is another.
  private void beginShort() {
    if (registry.get(SWEEPS, Reason.SHORT + " ") == null && peers.takeReturned()) {
      begin(Reason.SHORT, "");
    }
  }

  private void beginRules() {
    if (!current) {
      if (registry.get(RULES, VERSION) == null) {
        begin(Reason.RULES, "");
        markRules();
      }
      current = true;
    }
  }

  /// Notes that no pin needs a sweep for the rules of this version, as in a new store.
  public void markRules() {
    registry.put(RULES, VERSION, "{}".getBytes(StandardCharsets.UTF_8));
  }

  private boolean step(String id, Progress progress) {
    int space = id.indexOf(' ');
    Reason reason = Reason.valueOf(id.substring(0, space));
    String about = id.substring(space + 1);
    @Nullable Cid last = progress.after().isEmpty() ? null : Cid.parse(progress.after());
    List<Pin> page = PinBatches.page(service.store(), last, PAGE);
    // The sweep may be of another server, for a peer that has joined there.
    peers.gracePeriod().refresh();
    List<Submission> changes = new ArrayList<>();
    for (Pin pin : page) {
      if (concerns(reason, about, pin)) {
        changes.add(
            Submission.of(
                new Command.Assign(
                    pin.cid(), peers.allocator(), reason == Reason.REMOVED ? about : null, null)));
      }
    }
    if (service.apply(changes).stream().anyMatch(Sweeps::isOpen)) {
      // The page is repeated: changes that were made have no effect then.
      return false;
    }
    if (!page.isEmpty() && !service.store().page(page.getLast().cid(), 1).isEmpty()) {
      registry.put(SWEEPS, id, new Progress(page.getLast().cid().toString()).encode());
    } else {
      registry.remove(SWEEPS, id);
    }
    return true;
  }

  private boolean concerns(Reason reason, String about, Pin pin) {
    Placement placement = pin.placements().get(about);
    return switch (reason) {
      case JOINED ->
          !pin.isReleased()
              && (pin.replicationMin() < 0
                  ? placement == null || placement.status().intent() == PinIntent.RELEASED
                  : isUneven(pin));
      case LOST, SHORT -> isUneven(pin);
      case REMOVED -> placement != null || isUneven(pin);
      case CLOCK -> {
        Instant now = Instant.parse(about);
        yield pin.placements().values().stream().anyMatch(each -> each.isAhead(now));
      }
      case RULES -> !pin.isReleased() && (pin.status() != PinStatus.PINNED || isUneven(pin));
    };
  }

  /// True if the pin is on more or fewer peers than it should be, or on too few that are there.
  private boolean isUneven(Pin pin) {
    return !pin.isReleased()
        && !pin.isSharded()
        && pin.replicationMin() > 0
        && (pin.allocations().size() != pin.replicationMax()
            || pin.allocations().stream().filter(peers::isKept).count() < pin.replicationMin());
  }

  /// True if a change has yet to be made: it met contention, or its outcome is unknown.
  private static boolean isOpen(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Done _, Outcome.Stale _ -> false;
      case Outcome.Refused(Problem problem) -> problem.kind() == Problem.Kind.BUSY;
      case Outcome.Unknown _ -> true;
    };
  }

  /// Progress of a sweep.
  ///
  /// @param after the last pin that was looked at, or empty
  private record Progress(String after) {

    byte[] encode() {
      return JSON.createObjectNode()
          .put("after", after)
          .toString()
          .getBytes(StandardCharsets.UTF_8);
    }

    static Progress decode(byte[] json) {
      try {
        return new Progress(JSON.readTree(json).path("after").asText());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
