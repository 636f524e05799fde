package dev.pinfold.pins.space;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.pinfold.base.Interval;
import dev.pinfold.base.Problem;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.allocation.Allocators;
import dev.pinfold.pins.background.StoreFailures;
import dev.pinfold.pins.hosts.PeerSpace;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.work.PinWriter;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Finds room for pins that share blocks with a peer's content.
///
/// The server knows only the whole size of a pin. If a pin lacks a replica and does not fit on a
/// peer, that peer's agent is asked how many bytes its daemon lacks, and the pin is allocated again
/// with the result. A placement that has failed for lack of space is retried in the same way. The
/// questions are in the registry, because the agent may use another server.
///
/// Further content never makes a pin fit, because it uses at least as much space as it shares. A
/// pin that does not fit is therefore dropped, unless it fits without the peer's pending pins. It
/// is visited again when the peer has enough free disk space for its absent bytes.
///
/// Thread-safe.
public final class SpaceEstimates {

  /// The most questions in one heartbeat response.
  public static final int BATCH_MAX = 32;

  /// The result of an agent that may fetch no further nodes until a garbage collection.
  public static final long DEFERRED = -2;

  /// Unless a peer's free space has grown, a question that added no placement is repeated at most
  /// this often.
  private static final Duration REPEAT = Duration.ofMinutes(10);

  private static final int REMEMBERED_MAX = 100_000;

  /// The open questions for a peer.
  ///
  /// @param pins maps each CID to the peer's [Load#mark] at its last result, or to an empty string
  /// @param overflowed whether pins were dropped because the record was full
  /// @param useful whether a pin has fitted
  private record Open(Map<String, String> pins, boolean overflowed, boolean useful) {

    boolean has(Cid cid) {
      return pins.containsKey(cid.toString());
    }
  }

  private static final RecordTable<Open> TABLE =
      RecordTable.of(RecordKind.PEER_ESTIMATES, Open.class);

  /// A question for an agent.
  ///
  /// @param backup whether no live peer has the pin, so that the content backup is read first
  public record Question(Cid cid, long sizeBytes, PinMode mode, boolean backup) {}

  private record Key(String peer, Cid cid) {}

  private record Answered(long freeBytes, Interval repeat) {}

  private record Load(long pinned, long pending, long free) {
    static Load of(PeerSpace space) {
      return new Load(space.pinnedBytes(), space.pendingBytes(), space.freeBytes());
    }

    String mark() {
      return pinned + "+" + pending;
    }
  }

  private final PinStore store;
  private final PinWriter writer;
  private final Registry registry;
  private final FleetSpace.Fleet fleet;
  private final Runnable visitAll;
  private final Clock clock;
  private final Cache<Key, Answered> answers =
      Caffeine.newBuilder().maximumSize(REMEMBERED_MAX).build();

  /// The load of each peer when this server sent it the running batch.
  private final Map<String, Load> starts = new ConcurrentHashMap<>();

  /// @param visitAll has the reconciler visit all pins
  public SpaceEstimates(
      PinStore store,
      PinWriter writer,
      Registry registry,
      FleetSpace.Fleet fleet,
      Runnable visitAll,
      Clock clock) {
    this.store = store;
    this.writer = writer;
    this.registry = registry;
    this.fleet = fleet;
    this.visitAll = visitAll;
    this.clock = clock;
  }

  /// Stores the questions that allocations have noted. Returns false, because it leaves no work.
  public boolean step() {
    List<String> peers = fleet.peers().get();
    starts.keySet().retainAll(Set.copyOf(peers));
    for (String peer : peers) {
      PeerSpace space = fleet.spaces().apply(peer);
      List<Cid> noted = space.takeUnestimated();
      List<Cid> due = noted.stream().filter(cid -> isDue(peer, cid, space)).toList();
      if (!due.isEmpty()) {
        store(peer, due, noted.size() > PeerSpace.UNESTIMATED_MAX);
      }
    }
    return false;
  }

  /// Notes a question if a peer's report has left its placement waiting for disk space.
  public void reported(String peer, @Nullable Pin pin) {
    PeerSpace space = fleet.spaces().apply(peer);
    if (pin != null && !space.fits(pin.size()) && WaitingPins.isWaiting(pin, peer, fleet)) {
      space.requestEstimate(pin.cid(), pin.size());
    }
  }

  private boolean isDue(String peer, Cid cid, PeerSpace space) {
    Answered last = answers.getIfPresent(new Key(peer, cid));
    return last == null
        || space.freeBytes() - last.freeBytes() > space.capacityBytes() / 100
        || last.repeat().isDue();
  }

  private void store(String peer, List<Cid> cids, boolean overflowed) {
    update(
        peer,
        old -> {
          boolean full = overflowed;
          for (Cid cid : cids) {
            if (old.pins.size() < PeerSpace.UNESTIMATED_MAX || old.has(cid)) {
              old.pins.put(cid.toString(), "");
            } else {
              full = true;
            }
          }
          return new Open(old.pins, old.overflowed || full, old.useful);
        });
  }

  /// Returns whether a peer has an open question about a pin.
  public boolean isAsked(String peer, Cid cid) {
    return read(peer).has(cid);
  }

  /// Allocates the pins that fit according to an agent's results, and returns its next questions.
  ///
  /// @param results the absent bytes of each pin; -1 if the agent could not read it, or [#DEFERRED]
  public List<Question> heartbeat(String peer, Map<Cid, Long> results) {
    Open record = read(peer);
    if (record.pins.isEmpty()) {
      return List.of();
    }
    PeerSpace space = fleet.spaces().apply(peer);
    List<Cid> answered = results.keySet().stream().filter(record::has).limit(BATCH_MAX).toList();
    Open open = answered.isEmpty() ? record : apply(peer, space, answered, results);
    Load load = Load.of(space);
    List<Cid> next =
        open.pins.entrySet().stream()
            .filter(pin -> !pin.getValue().equals(load.mark()))
            .limit(BATCH_MAX)
            .map(pin -> Cid.parse(pin.getKey()))
            .toList();
    List<Question> questions = new ArrayList<>();
    List<Cid> obsolete = new ArrayList<>(next);
    for (Pin pin : PinBatches.existing(store, next)) {
      // The server that noted the question may not know the last result.
      if (isNeeded(pin, peer) && isDue(peer, pin.cid(), space)) {
        answers.invalidate(new Key(peer, pin.cid()));
        questions.add(new Question(pin.cid(), pin.size(), pin.mode(), !hasLiveHolder(pin)));
        obsolete.remove(pin.cid());
      }
    }
    if (!obsolete.isEmpty()) {
      update(
          peer,
          old -> {
            obsolete.forEach(cid -> old.pins.remove(cid.toString()));
            return old;
          });
    }
    starts.put(peer, load);
    return List.copyOf(questions);
  }

  private boolean isNeeded(Pin pin, String peer) {
    return !pin.isReleased()
        && pin.size() > 0
        && (!pin.placements().containsKey(peer) || WaitingPins.isWaiting(pin, peer, fleet));
  }

  private boolean hasLiveHolder(Pin pin) {
    return pin.placements().entrySet().stream()
        .anyMatch(each ->
            each.getValue().status() == PlacementStatus.PINNED
                && fleet.available().test(each.getKey()));
  }

  /// Returns the record afterwards.
  private Open apply(String peer, PeerSpace space, List<Cid> cids, Map<Cid, Long> results) {
    Load load = Load.of(space);
    Load start = starts.getOrDefault(peer, new Load(0, 0, load.free()));
    // The result does not include the blocks that arrived after the agent had looked for them.
    long arrived = load.pending() + Math.max(0, load.pinned() - start.pinned());
    // The agent may have fetched nodes for its result. Their collection is no reason to ask again.
    Answered answer =
        new Answered(Math.max(start.free(), load.free()), Interval.started(clock, REPEAT));
    List<Command> fitting = new ArrayList<>();
    List<Cid> waiting = new ArrayList<>();
    for (Pin pin : PinBatches.existing(store, cids)) {
      Cid cid = pin.cid();
      long absent = results.getOrDefault(cid, -1L);
      boolean placed = pin.placements().containsKey(peer);
      if (absent < 0) {
        if (absent == DEFERRED && !placed) {
          long least = Math.min(start.free(), load.free());
          fleet.awaitRoom().accept(peer, least + space.capacityBytes() / 100 + 1);
        }
      } else if (space.fits(absent) && !placed) {
        space.estimated(cid, absent, clock.instant());
        // Another peer with more space may be the target of a failed move, which is backing off.
        fitting.add(
            new Command.Assign(
                cid, Allocators.preferring(writer.allocator(), List.of(peer)), null, null));
      } else if (space.fits(absent)) {
        // If this attempt fails too, the next one waits for its backoff.
        answers.put(new Key(peer, cid), answer);
        fitting.add(new Command.Recover(cid, peer));
      } else if (arrived > 0 && absent - arrived <= space.unusedBytes()) {
        waiting.add(cid);
      } else {
        answers.put(new Key(peer, cid), answer);
        if (!placed) {
          fleet.awaitRoom().accept(peer, absent);
        }
      }
    }
    write(fitting);
    // Without pending pins, the next result is final, and need not wait for a change.
    String mark = load.pending() > 0 ? load.mark() : "";
    return update(
        peer,
        old -> {
          cids.forEach(cid -> old.pins.remove(cid.toString()));
          waiting.forEach(cid -> old.pins.put(cid.toString(), mark));
          return new Open(old.pins, old.overflowed, old.useful || !fitting.isEmpty());
        });
  }

  /// After a failure of the store, the questions stay open, and the agent repeats its results.
  private void write(List<Command> commands) {
    for (Outcome outcome : writer.apply(commands.stream().map(Submission::of).toList())) {
      if (!(outcome instanceof Outcome.Refused(Problem problem))
          || StoreFailures.isRetryable(problem)) {
        outcome.orThrow();
      }
    }
  }

  private Open read(String peer) {
    return TABLE.getOrDefault(registry, peer);
  }

  /// Changes a record, and removes it after its last pin. The pins that it had to drop are then
  /// searched again, as long as that finds room for some.
  private Open update(String peer, UnaryOperator<Open> change) {
    boolean[] searchAgain = {false};
    Open stored =
        TABLE.update(
            registry,
            peer,
            old -> {
              Open before = TABLE.orDefault(old);
              Open after =
                  change.apply(
                      new Open(new LinkedHashMap<>(before.pins), before.overflowed, before.useful));
              searchAgain[0] = after.pins.isEmpty() && after.overflowed && after.useful;
              return after.pins.isEmpty() ? null : after;
            });
    if (searchAgain[0]) {
      visitAll.run();
    }
    return TABLE.orDefault(stored);
  }
}
