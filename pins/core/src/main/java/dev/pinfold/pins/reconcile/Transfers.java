package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.PlacementRules;
import dev.pinfold.pins.work.WorkGroup;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Counts the copies in flight to and from each peer. A copy counts until its first attempt ends,
/// so content that cannot be fetched does not occupy a window. A suspended placement is never
/// attempted, and does not count.
///
/// The placements in the store are the truth. Reports to this server end a copy at once, and
/// [#refresh] finds the other changes.
///
/// Only [#reported] and the totals are thread-safe.
final class Transfers {

  /// A full window in which nothing has finished for this long no longer holds up a sweep.
  static final Duration STALL = Duration.ofMinutes(1);

  /// A source only reads, and Bitswap spreads a fetch over all holders.
  private static final int SOURCE_FACTOR = 4;

  private static final Duration POLL = Duration.ofMillis(900);
  private static final Duration REREAD = Duration.ofSeconds(10);
  private static final int ADOPTED_MAX = 1_000;

  private record Key(String peer, Cid cid) {}

  private record Transfer(long bytes, List<Window> windows) {}

  private static final class Window {
    private final Set<Key> copies = new LinkedHashSet<>();
    private long bytes;
    private Instant progressed = Instant.EPOCH;
    private Instant reread = Instant.EPOCH;
    private Map<PlacementStatus, Long> counts = Map.of();
  }

  private final PinStore store;
  private final Fleet fleet;
  private final InstantSource timer;
  private final Map<Key, Transfer> running = new ConcurrentHashMap<>();
  private final Set<Key> reported = ConcurrentHashMap.newKeySet();
  private final Map<String, Window> incoming = new HashMap<>();
  private final Map<String, Window> outgoing = new HashMap<>();

  /// Fetches without a live source have windows of their own.
  private final Map<String, Window> searching = new HashMap<>();

  private Instant polled = Instant.EPOCH;
  private boolean adopted;

  Transfers(PinStore store, Fleet fleet, InstantSource timer) {
    this.timer = timer;
    this.store = store;
    this.fleet = fleet;
  }

  private boolean hasElapsed(Duration time, Instant start) {
    return !timer.instant().isBefore(start.plus(time));
  }

  int count() {
    return running.size();
  }

  long bytes() {
    return running.values().stream().mapToLong(Transfer::bytes).sum();
  }

  Set<Cid> cids() {
    return running.keySet().stream().map(Key::cid).collect(Collectors.toSet());
  }

  /// Records the end of an attempt, and returns whether it was a counted copy.
  boolean reported(String peer, Cid cid) {
    Key key = new Key(peer, cid);
    return running.containsKey(key) && reported.add(key);
  }

  void clear() {
    Stream.of(running, incoming, outgoing, searching).forEach(Map::clear);
    adopted = false;
  }

  /// Counts the copies that a previous server has started. Only the first call reads the store.
  void adopt(FleetState state) {
    if (adopted) {
      return;
    }
    Set<PlacementStatus> statuses = EnumSet.of(PlacementStatus.QUEUED, PlacementStatus.PINNING);
    for (FleetState.Member peer : state.members()) {
      Map<PlacementStatus, Long> counts = store.placementCounts(peer.id());
      if (statuses.stream().allMatch(status -> counts.getOrDefault(status, 0L) == 0)) {
        continue;
      }
      String token = null;
      int read = 0;
      do {
        PinStore.PinPage page = store.unsettled(peer.id(), statuses, ADOPTED_MAX, token);
        for (Pin pin : page.pins()) {
          if (Planner.canMove(pin)
              && isRunning(pin, peer.id(), state)
              && WorkGroup.isCopy(pin, Objects.requireNonNull(pin.placements().get(peer.id())))) {
            start(pin, peer.id(), state);
          }
        }
        read += page.pins().size();
        token = page.next();
      } while (token != null && read < ADOPTED_MAX);
    }
    adopted = true;
  }

  /// Ends the copies that are no longer in flight.
  void refresh(FleetState state) {
    for (Key key : List.copyOf(reported)) {
      reported.remove(key);
      end(key);
    }
    if (hasElapsed(POLL, polled)) {
      polled = timer.instant();
      incoming.forEach((peer, window) -> poll(peer, window, state));
      searching.forEach((peer, window) -> poll(peer, window, state));
      Stream.of(incoming, outgoing, searching)
          .forEach(windows -> windows.values().removeIf(window -> window.copies.isEmpty()));
    }
  }

  private void poll(String peer, Window window, FleetState state) {
    boolean overdue = hasElapsed(REREAD, window.reread);
    if (window.copies.isEmpty() || (!overdue && !hasElapsed(POLL, window.progressed))) {
      return;
    }
    Map<PlacementStatus, Long> counts = store.placementCounts(peer);
    if (overdue || !counts.equals(window.counts)) {
      List<Key> keys = List.copyOf(window.copies);
      List<@Nullable Pin> pins = PinBatches.abridged(store, keys.stream().map(Key::cid).toList());
      for (int i = 0; i < keys.size(); i++) {
        if (!isRunning(pins.get(i), peer, state)) {
          end(keys.get(i));
        }
      }
      window.counts = counts;
      window.reread = timer.instant();
    }
  }

  private static boolean isRunning(@Nullable Pin pin, String peer, FleetState state) {
    Placement placement = pin == null ? null : pin.placements().get(peer);
    return placement != null
        && placement.status().intent() == PinIntent.HELD
        && placement.status() != PlacementStatus.PINNED
        && placement.attempts() == 0
        && !PlacementRules.isSuspended(placement)
        && state.isLive(peer);
  }

  /// Counts a copy for its target and for the least busy source.
  void start(Pin pin, String target, FleetState state) {
    Key key = new Key(target, pin.cid());
    end(key);
    List<Window> windows = new ArrayList<>();
    state.sources(pin).stream()
        .map(source -> outgoing.computeIfAbsent(source, _ -> new Window()))
        .min(Comparator.<Window>comparingDouble(this::fill))
        .ifPresent(windows::add);
    windows.add(
        (windows.isEmpty() ? searching : incoming).computeIfAbsent(target, _ -> new Window()));
    for (Window window : windows) {
      if (window.copies.isEmpty()) {
        window.progressed = timer.instant();
        window.reread = timer.instant();
      }
      window.copies.add(key);
      window.bytes += pin.size();
    }
    running.put(key, new Transfer(pin.size(), windows));
  }

  private double fill(Window window) {
    RepairLimits limits = fleet.limits();
    return Math.max(
        window.copies.size() / (double) limits.transfers(), window.bytes / (double) limits.bytes());
  }

  /// Stops counting a copy whose assignment was rejected, unless another sweep has made it.
  void cancel(Cid cid, String target, FleetState state) {
    if (!isRunning(store.pin(cid), target, state)) {
      end(new Key(target, cid));
    }
  }

  private void end(Key key) {
    Transfer transfer = running.remove(key);
    if (transfer != null) {

      for (Window window : transfer.windows()) {
        window.copies.remove(key);
        window.bytes -= transfer.bytes();
        window.progressed = timer.instant();
      }
    }
  }

  /// Selects the peers that cannot start a copy of a pin now.
  ///
  /// @param urgent false limits the copy to half of each window, which leaves room for repairs
  Predicate<String> busy(Pin pin, boolean urgent, FleetState state) {
    return full(pin, urgent, state, _ -> true);
  }

  /// Selects the [#busy] peers that have made no progress for [#STALL].
  Predicate<String> stalled(Pin pin, boolean urgent, FleetState state) {
    return full(pin, urgent, state, window -> hasElapsed(STALL, window.progressed));
  }

  private Predicate<String> full(
      Pin pin, boolean urgent, FleetState state, Predicate<Window> condition) {
    double share = urgent ? 1 : 0.5;
    List<String> sources = state.sources(pin);
    if (!sources.isEmpty()
        && sources.stream()
            .allMatch(peer -> isFull(outgoing.get(peer), pin, SOURCE_FACTOR * share, condition))) {
      return _ -> true;
    }
    Map<String, Window> windows = sources.isEmpty() ? searching : incoming;
    return peer -> isFull(windows.get(peer), pin, share, condition);
  }

  private boolean isFull(
      @Nullable Window window, Pin pin, double share, Predicate<Window> condition) {
    RepairLimits limits = fleet.limits();
    return window != null
        && !window.copies.isEmpty()
        && (window.copies.size() >= share * limits.transfers()
            || (double) window.bytes + (double) pin.size() > share * (double) limits.bytes())
        && condition.test(window);
  }
}
