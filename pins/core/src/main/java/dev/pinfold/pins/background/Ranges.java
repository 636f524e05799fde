package dev.pinfold.pins.background;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.background.RangeView.Server;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.lang.System.Logger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Leases the ranges of the key space to the servers of a shared store, and exchanges their
/// reports. The only server of any other store has [KeyRange#ALL], and writes nothing.
///
/// Each server renews a record. Another server removes that record when it has stayed unchanged for
/// several of its own renewals, so neither wrong clocks nor an outage of the store move a range.
/// Holders can overlap, and no task's safety may depend on a range.
///
/// Thread-safe.
public final class Ranges {

  private static final Logger LOG = System.getLogger(Ranges.class.getName());

  /// Slightly less than the idle round of the housekeeping, which renews the record.
  private static final Duration RENEWAL_MIN = Duration.ofMillis(2_500);

  /// Each server reads all records, so many servers renew them less often.
  private static final Duration RENEWAL_PER_SERVER = Duration.ofMillis(25);

  private static final int MISSED_RENEWALS_MAX = 5;
  private static final String TABLE_ID = "ranges";
  private static final RecordTable<RangeTable> TABLE =
      RecordTable.of(RecordKind.SERVERS, RangeTable.class);
  private static final RecordTable<Server> SERVERS =
      RecordTable.of(RecordKind.SERVERS, Server.class);

  /// A value that each server publishes to the others.
  public record Topic<T>(String name, RecordTable<T> format) {
    public Topic(String name, Class<T> type) {
      this(name, RecordTable.of(RecordKind.SERVERS, type));
    }
  }

  private record Snapshot(RangeView view, Map<Duty, List<KeyRange>> held) {}

  private final PinStore store;
  private final Registry registry;
  private final InstantSource timer;
  private final String self = UUID.randomUUID().toString().substring(24);
  private final Set<Duty> duties = ConcurrentHashMap.newKeySet();
  private final Set<Duty> standbys = ConcurrentHashMap.newKeySet();
  private final Map<String, Supplier<String>> reports = new ConcurrentHashMap<>();
  private final Map<String, Integer> misses = new HashMap<>();
  private volatile Snapshot snapshot = new Snapshot(RangeView.EMPTY, Map.of());
  private volatile String name = "";
  private volatile Instant read = Instant.MIN;
  private Instant renewed = Instant.MIN;
  private long renewals;
  private volatile boolean left;

  /// Whether the stored record is missing or has other duties.
  private volatile boolean outdated = true;

  public Ranges(PinStore store, Registry registry, InstantSource clock) {
    this.store = store;
    this.registry = registry;
    this.timer = SteadyClock.timer(clock);
    duties.add(Duty.HOUSEKEEPING);
  }

  /// Sets the name by which this server replaces its previous process without a wait.
  public void setName(String unique) {
    name = unique;
  }

  /// Returns the id of this process.
  public String self() {
    return self;
  }

  /// Sets whether this server can perform a duty.
  public void offer(Duty duty, boolean able) {
    if (able ? duties.add(duty) : duties.remove(duty)) {
      outdated = true;
    }
  }

  /// Sets whether this server leaves a duty to any other server that offers it.
  public void standBy(Duty duty, boolean yields) {
    if (yields ? standbys.add(duty) : standbys.remove(duty)) {
      outdated = true;
    }
  }

  /// Publishes a value with each renewal. The supplier must not block.
  public <T> void publish(Topic<T> topic, Supplier<T> value) {
    reports.put(
        topic.name(), () -> new String(topic.format().encode(value.get()), StandardCharsets.UTF_8));
  }

  /// Returns the values that the other servers have published, without reading the store.
  public <T> List<T> others(Topic<T> topic) {
    return view().servers().entrySet().stream()
        .filter(server -> !server.getKey().equals(self))
        .flatMap(server -> Stream.ofNullable(server.getValue().reports().get(topic.name())))
        .map(json -> topic.format().decode(json.getBytes(StandardCharsets.UTF_8)))
        .toList();
  }

  private RangeView view() {
    return store.isShared() ? snapshot.view() : RangeView.EMPTY;
  }

  /// Returns a value that changes whenever [#others] may have.
  public Instant lastRead() {
    return read;
  }

  /// Returns the ids of the running servers; none unless the store is shared.
  public Set<String> servers() {
    return view().servers().keySet();
  }

  /// Returns the [level][KeyRange#level] of the current ranges.
  public int level() {
    return view().table().level();
  }

  /// Returns the number of running servers.
  public int count() {
    return Math.max(1, servers().size());
  }

  /// Returns all current ranges, in order.
  public List<KeyRange> all() {
    return KeyRange.ALL.at(level());
  }

  /// Returns the ranges in which this server performs a duty. It may read the store.
  ///
  /// While a server of release 1.0.0 is running, that server does all work that changes the store.
  public List<KeyRange> held(Duty duty) {
    if (!store.isShared()) {
      return duties.contains(duty) ? List.of(KeyRange.ALL) : List.of();
    }
    if (outdated) {
      step();
    } else if (hasElapsed(read, MISSED_RENEWALS_MAX)) {
      // The housekeeping has stalled, so other servers may have the ranges by now.
      refresh();
    }
    boolean allowed = duties.contains(duty) && (duty == Duty.HEALTH || store.isUpgraded());
    return allowed ? snapshot.held().getOrDefault(duty, List.of()) : List.of();
  }

  /// Returns whether this server performs a duty for a key.
  public boolean holds(Duty duty, long key) {
    return held(duty).stream().anyMatch(range -> range.contains(key));
  }

  /// Returns whether this server does the housekeeping for a named subject, such as a peer.
  public boolean holds(String subject) {
    return holds(Duty.HOUSEKEEPING, KeyRange.keyOf(subject));
  }

  /// Returns whether this server does the housekeeping for an owner.
  public boolean holdsOwner(int number) {
    return holds(Duty.HOUSEKEEPING, KeyRange.keyOfOwner(number));
  }

  private boolean hasElapsed(Instant since, int intervals) {
    Duration interval =
        Collections.max(List.of(RENEWAL_MIN, RENEWAL_PER_SERVER.multipliedBy(count())));
    return !since.isAfter(timer.instant().minus(interval.multipliedBy(intervals)));
  }

  /// Renews this server's record if that is due, and moves the ranges of servers that have joined,
  /// left or stalled.
  ///
  /// @return false, because there is never more to do
  public synchronized boolean step() {
    if (left || !store.isShared() || !(outdated || hasElapsed(renewed, 1))) {
      return false;
    }
    Instant start = timer.instant();
    Map<String, String> published = new TreeMap<>();
    reports.forEach((topic, json) -> published.put(topic, json.get()));
    Server own = new Server(name, renewals + 1, names(duties), names(standbys), published);
    SERVERS.put(registry, self, own);
    RangeView stored = readView();
    SortedMap<String, Server> running = new TreeMap<>(stored.servers());
    running.entrySet().removeIf(server -> hasStopped(server.getKey(), server.getValue()));
    misses.keySet().retainAll(running.keySet());
    RangeTable table = stored.table();
    RangeTable balanced =
        running.isEmpty() ? table : table.balanced(new TreeSet<>(running.keySet()));
    if (!balanced.equals(table)) {
      table = TABLE.edit(registry, TABLE_ID, old -> old.equals(stored.table()) ? balanced : old);
    }
    adopt(new RangeView(table, running), renewals == 0 ? stored : snapshot.view());
    renewals++;
    renewed = start;
    outdated = !own.duties().equals(names(duties)) || !own.standbys().equals(names(standbys));
    return false;
  }

  private static List<String> names(Set<Duty> some) {
    return some.stream().map(Duty::name).sorted().toList();
  }

  /// Removes the record of a server that no longer renews it, and returns whether it did.
  private boolean hasStopped(String id, Server server) {
    boolean unchanged = server.equals(snapshot.view().servers().get(id));
    int missed = unchanged ? misses.getOrDefault(id, 0) + 1 : 0;
    misses.put(id, missed);
    boolean replaced = renewals == 0 && server.name().equals(name);
    if (id.equals(self) || (missed < MISSED_RENEWALS_MAX && !replaced)) {
      return false;
    }
    return SERVERS.update(registry, id, old -> server.equals(old) ? null : old) == null;
  }

  private synchronized void refresh() {
    if (!left) {
      adopt(readView(), snapshot.view());
    }
  }

  private RangeView readView() {
    SortedMap<String, byte[]> records = RecordKind.SERVERS.list(registry, "", Integer.MAX_VALUE);
    byte[] table = records.remove(TABLE_ID);
    SortedMap<String, Server> servers = new TreeMap<>();
    records.forEach((id, json) -> servers.put(id, SERVERS.decode(json)));
    return new RangeView(table == null ? RangeView.EMPTY.table() : TABLE.decode(table), servers);
  }

  private void adopt(RangeView view, RangeView previous) {
    Map<Duty, List<KeyRange>> held = new EnumMap<>(Duty.class);
    for (Duty duty : Duty.values()) {
      held.put(duty, view.held(self, duty, previous));
    }
    List<KeyRange> own = held.get(Duty.HOUSEKEEPING);
    if (view.table().level() > 0 && !Objects.equals(own, snapshot.held().get(Duty.HOUSEKEEPING))) {
      LOG.log(Logger.Level.INFO, "this server does the background work of the ranges {0}", own);
    }
    snapshot = new Snapshot(view, held);
    read = timer.instant();
  }

  /// Lets the other servers take the ranges over without a wait.
  public synchronized void leave() {
    left = true;
    snapshot = new Snapshot(RangeView.EMPTY, Map.of());
    try {
      if (renewals > 0 && store.isShared()) {
        SERVERS.remove(registry, self);
      }
    } catch (ProblemException e) {
      LOG.log(
          Logger.Level.WARNING, "cannot release the ranges of this server; they will expire", e);
    }
  }
}
