package dev.pinfold.shards.leader;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.ShardDatabase;
import dev.pinfold.replication.Leadership;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.CounterShare;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardAssignment;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.RetryableErrors;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state that all components of a shard leader share.
///
/// The leader acts on the [ShardAssignment] stored in the shard, never on its node's map alone.
/// Otherwise a later leader with an older map could undo this leader's work.
///
/// Safe for use by many threads.
final class LeaderContext {
  /// The timeout for events that are expected soon.
  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final String ASSIGNMENT = "orders";

  final int id;
  final Host host;
  final Leadership leadership;
  final Database database;
  final ShardDatabase shard;
  final BackgroundTasks tasks;
  final Gate gate = new Gate();
  final LoadMeter meter = new LoadMeter();

  /// Stores the assignment and the progress of a transfer.
  final RecordStore own;

  /// Store the shard's prepared transactions, and its commit decisions for other shards.
  final RecordStore prepared;
  final RecordStore decisions;

  final ShardChangeLog changes;

  /// The open sessions by transaction id.
  final Map<String, Session> sessions = new ConcurrentHashMap<>();

  private volatile @Nullable ShardAssignment assignment;

  /// Why the shard rejects all requests regardless of its assignment, or null if it does not.
  private volatile @Nullable String closed = "its leader is starting";

  /// The id of the transfer for which the shard is fenced and has no open transactions, or 0.
  private volatile long sealed;

  LeaderContext(int id, Host host, Leadership leadership) {
    this.id = id;
    this.host = host;
    this.leadership = leadership;
    this.database = leadership.database();
    this.shard = new ShardDatabase(database);
    this.tasks = new BackgroundTasks("shard " + id, leadership);
    this.own = ownRecords(database);
    this.prepared = new RecordStore(database, "prepared");
    this.decisions = new RecordStore(database, "decisions");
    this.assignment = storedAssignment(database);
    this.changes = new ShardChangeLog(this);
  }

  static RecordStore ownRecords(Database database) {
    return new RecordStore(database, "shard");
  }

  static @Nullable ShardAssignment storedAssignment(Database database) {
    return ownRecords(database).get(ASSIGNMENT, ShardAssignment.class);
  }

  /// Returns the stored assignment, or null before the first.
  @Nullable ShardAssignment assignment() {
    return assignment;
  }

  /// Stores the assignment from the node's map if it is newer and differs. Returns whether it did.
  boolean storeAssignment() {
    ShardAssignment before = assignment;
    ShardAssignment next = host.map().assignment(id);
    if (next == null
        || (before != null && (next.epoch() <= before.epoch() || next.saysTheSameAs(before)))) {
      return false;
    }
    if (before == null && next.shard().stage() != Shard.Stage.NEW) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.SHARD_LOST,
              "all replicas of the shard have lost their data: restore a backup into a new cluster"));
    }
    changes.store(next, transaction -> own.put(transaction, ASSIGNMENT, next));
    assignment = next;
    tasks.wake();
    return true;
  }

  /// Drains the transactions of a fenced shard. Only then may the target copy the last changes.
  ///
  /// @param awaitExpiry waits for a deletion of expired documents that began before the fence
  void seal(Runnable awaitExpiry) {
    ShardAssignment now = assignment;
    if (now != null && now.isFenced() && closed == null && drain()) {
      awaitExpiry.run();
      sealed = Objects.requireNonNull(now.transfer()).id();
    }
  }

  /// Returns whether the shard may delete an expired document now. During a transfer two shards
  /// store it, and the deletion must appear in the change log of exactly one.
  boolean mayExpire(String document) {
    ShardAssignment now = assignment;
    return now != null && !now.isFenced() && now.shard().slots().has(host.map().slot(document));
  }

  boolean isSealedFor(long transfer) {
    return sealed == transfer;
  }

  /// Waits briefly for open transactions, then aborts those that are not prepared. Returns whether
  /// all have ended.
  boolean drain() {
    if (!tasks.await(sessions::isEmpty, Duration.ofMillis(500))) {
      sessions.values().forEach(Session::cancel);
    }
    return tasks.await(sessions::isEmpty, Duration.ofSeconds(1));
  }

  /// @param why the reason for rejecting requests, or null to accept them again
  void close(@Nullable String why) {
    closed = why;
  }

  boolean isOpen() {
    return closed == null;
  }

  /// Checks that the shard can serve a request with this route, and returns its assignment.
  ///
  /// @throws ProblemException `shard_elsewhere`
  ShardAssignment require(Route route) {
    ShardAssignment now = assignment;
    String why = closed;
    if (why != null || now == null || now.shard().stage() != Shard.Stage.READY) {
      throw elsewhere(why == null ? "its replicas are still joining" : why);
    }
    if (now.isFenced()) {
      throw elsewhere("it is transferring slots to another shard");
    }
    if (!now.shard().slots().equals(route.slots())
        || now.catalog() > route.catalog()
        || now.catalog() > host.map().header().catalog()) {
      throw elsewhere("the shard map has changed");
    }
    return now;
  }

  ProblemException elsewhere(String why) {
    return RetryableErrors.elsewhere("shard " + id + " is unavailable: " + why);
  }

  /// Checks that no other leader had been elected at the given [System#nanoTime].
  void confirm(long since) {
    if (!leadership.isCurrent(since)) {
      throw elsewhere("its leader has changed");
    }
  }

  /// Returns the name of a collection in the shard's database.
  String collection(int number) {
    if (host.map().isDropped(number)) {
      throw elsewhere("a collection was dropped");
    }
    return CollectionInfo.stored(number);
  }

  /// Returns the numbers of the shard's collections in ascending order.
  List<Integer> collections() {
    return database.collections().stream()
        .map(CollectionInfo::numberOf)
        .filter(number -> number != 0)
        .sorted()
        .toList();
  }

  /// Waits for the cross-shard transactions that may already be committed on another shard, except
  /// for those whose deciding shard is unavailable.
  ///
  /// @return the writes of the latter, which the caller must not read
  InDoubtWrites awaitPending() {
    Set<String> pending = gate.pending();
    if (!tasks.await(
        () -> gate.pending().stream().allMatch(id -> !pending.contains(id) || inDoubt(id) != null),
        TIMEOUT)) {
      throw awaitingDecision();
    }
    return new InDoubtWrites(
        this, pending.stream().flatMap(id -> Stream.ofNullable(inDoubt(id))).toList());
  }

  private @Nullable Session inDoubt(String transaction) {
    Session session = sessions.get(transaction);
    return session != null && session.isInDoubt() ? session : null;
  }

  ProblemException awaitingDecision() {
    return elsewhere("a cross-shard transaction is waiting for its commit decision");
  }

  /// Counts a hash tag as an active user, unless the request is for an internal collection.
  void countUser(int collection, @Nullable String tag) {
    if (tag != null) {
      CollectionInfo listing = host.map().listing(collection);
      if (listing != null && !listing.name().startsWith("$")) {
        meter.users.add(tag);
      }
    }
  }

  /// Returns the counter shares that belong to a range of slots.
  static Map<String, Long> counters(ReadView view, String prefix, Slots slots) {
    Map<String, Long> found = new HashMap<>();
    view.counters(
        prefix,
        (share, value) -> {
          if (slots.has(CounterShare.slot(share))) {
            found.put(share, value);
          }
        });
    return found;
  }
}
