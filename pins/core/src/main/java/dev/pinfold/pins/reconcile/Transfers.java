package dev.pinfold.pins.reconcile;

import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.reconcile.TransferShares.Share;
import dev.pinfold.pins.rules.PlacementRules;
import dev.pinfold.pins.work.WorkGroup;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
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
/// Each server counts the copies that it has started, within its [share][TransferShares] of each
/// window.
///
/// Only [#reported] and the totals are thread-safe.
final class Transfers {

  /// A full window in which nothing has finished for this long no longer holds up a sweep.
  static final Duration STALL = Duration.ofMinutes(1);

  /// A source only reads, and Bitswap spreads a fetch over all holders.
  private static final int SOURCE_FACTOR = 4;

  private static final Duration POLL = Duration.ofMillis(900);
  private static final Duration REREAD = Duration.ofSeconds(10);

  /// A server keeps its place in a window for this long after it was denied a share.
  private static final Duration WAITING = Duration.ofSeconds(10);

  private static final int ADOPTED_MAX = 1_000;

  private record Key(String peer, Cid cid) {}

  private record Transfer(long bytes, List<Window> windows) {}

  private static final class Window {
    private final Set<Key> copies = new LinkedHashSet<>();
    private long bytes;
    private Instant progressed = Instant.EPOCH;
    private Instant reread = Instant.EPOCH;
    private Map<PlacementStatus, Long> counts = Map.of();
    private final String id;

    /// The size of the window relative to the limits.
    private final int factor;

    /// Null unless the window is shared with other servers.
    private @Nullable Share share;

    /// When the share last proved too small for a copy.
    private Instant denied = Instant.MIN;

    Window(String id, int factor) {
      this.id = id;
      this.factor = factor;
    }

    Share used() {
      return new Share(copies.size(), bytes);
    }
  }

  private final PinStore store;
  private final Fleet fleet;
  private final Ranges ranges;
  private final TransferShares shares;
  private final InstantSource timer;
  private final Map<Key, Transfer> running = new ConcurrentHashMap<>();
  private final Set<Key> reported = ConcurrentHashMap.newKeySet();
  private final Map<String, Window> incoming = new HashMap<>();
  private final Map<String, Window> outgoing = new HashMap<>();

  /// Fetches without a live source have windows of their own.
  private final Map<String, Window> searching = new HashMap<>();

  private Instant polled = Instant.EPOCH;

  /// The ranges whose copies in flight are counted.
  private List<KeyRange> adopted = List.of();

  Transfers(
      PinStore store, Fleet fleet, Ranges ranges, TransferShares shares, InstantSource timer) {
    this.ranges = ranges;
    this.shares = shares;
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

  Share total() {
    return new Share(count(), running.values().stream().mapToLong(Transfer::bytes).sum());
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
    adopted = List.of();
  }

  /// Counts the copies that the previous holders of this server's ranges have started. It reads the
  /// store only after a range was acquired.
  void adopt(FleetState state) {
    List<KeyRange> held = ranges.held(Duty.HOUSEKEEPING);
    List<KeyRange> acquired =
        held.stream().filter(range -> adopted.stream().noneMatch(range::overlaps)).toList();
    if (acquired.isEmpty()) {
      adopted = held;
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
          if (acquired.stream().anyMatch(range -> range.contains(store.keyOf(pin.cid())))
              && Planner.canMove(pin)
              && isRunning(pin, peer.id(), state)
              && WorkGroup.isCopy(pin, Objects.requireNonNull(pin.placements().get(peer.id())))) {
            start(pin, peer.id(), state);
          }
        }
        read += page.pins().size();
        token = page.next();
      } while (token != null && read < ADOPTED_MAX);
    }
    adopted = held;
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
          .forEach(windows -> windows.values().removeIf(this::adjustShare));
    }
  }

  /// Gives up what other servers are entitled to, and returns whether the window is no longer
  /// needed.
  private boolean adjustShare(Window window) {
    boolean unused = window.copies.isEmpty() && hasElapsed(WAITING, window.denied);
    if (window.share != null && (unused || !shares.areNeeded())) {
      shares.release(window.id);
      window.share = null;
    } else if (!window.copies.isEmpty() && shares.areNeeded()) {
      window.share = shares.claim(window.id, limit(window), window.used(), Share.NONE);
    }
    return unused;
  }

  private Share limit(Window window) {
    RepairLimits limits = fleet.limits();
    return new Share(
        (int) Math.min(Integer.MAX_VALUE / 2, (long) window.factor * limits.transfers()),
        (long) Math.min(Long.MAX_VALUE / 2.0, (double) window.factor * (double) limits.bytes()));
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

  /// Returns the windows of a copy: that of the least busy source, and that of its target.
  private List<Window> windows(Pin pin, String target, FleetState state) {
    Window source =
        state.sources(pin).stream()
            .map(peer ->
                outgoing.computeIfAbsent(peer, _ -> new Window("from " + peer, SOURCE_FACTOR)))
            .min(Comparator.comparing(this::isDenied).thenComparingDouble(this::fill))
            .orElse(null);
    return source == null
        ? List.of(searching.computeIfAbsent(target, _ -> new Window("search " + target, 1)))
        : List.of(source, incoming.computeIfAbsent(target, _ -> new Window("to " + target, 1)));
  }

  /// Counts the copies of a pin, unless this server's share of a window is too small for one.
  boolean tryStart(Pin pin, List<String> targets, FleetState state) {
    if (shares.areNeeded()
        && !targets.stream()
            .flatMap(target -> windows(pin, target, state).stream())
            .allMatch(window -> reserve(window, pin))) {
      return false;
    }
    targets.forEach(target -> start(pin, target, state));
    return true;
  }

  private boolean reserve(Window window, Pin pin) {
    Share needed = window.used().plus(new Share(1, pin.size()));
    if (!isDenied(window) && (window.share == null || !window.share.covers(needed))) {
      window.share =
          shares.claim(
              window.id,
              limit(window),
              window.used(),
              window.copies.isEmpty() ? needed : Share.NONE);
      if (!window.share.covers(needed)) {
        if (window.copies.isEmpty() && hasElapsed(WAITING, window.denied)) {
          window.progressed = timer.instant();
        }
        window.denied = timer.instant();
      }
    }
    return !isDenied(window);
  }

  private boolean isDenied(Window window) {
    return !hasElapsed(POLL, window.denied);
  }

  /// Counts a copy.
  void start(Pin pin, String target, FleetState state) {
    Key key = new Key(target, pin.cid());
    end(key);
    List<Window> windows = windows(pin, target, state);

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
        && sources.stream().allMatch(peer -> isFull(outgoing.get(peer), pin, share, condition))) {
      return _ -> true;
    }
    Map<String, Window> windows = sources.isEmpty() ? searching : incoming;
    return peer -> isFull(windows.get(peer), pin, share, condition);
  }

  private boolean isFull(
      @Nullable Window window, Pin pin, double share, Predicate<Window> condition) {
    if (window == null) {
      return false;
    }
    Share limit = Objects.requireNonNullElseGet(window.share, () -> limit(window));
    boolean full =
        !window.copies.isEmpty()
            && (window.copies.size() >= share * limit.copies()
                || (double) window.bytes + (double) pin.size() > share * (double) limit.bytes());
    return (full || isDenied(window)) && condition.test(window);
  }
}
