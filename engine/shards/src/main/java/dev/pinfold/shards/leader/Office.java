package dev.pinfold.shards.leader;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.ShardDatabase;
import dev.pinfold.replication.Leadership;
import dev.pinfold.shards.map.CounterShare;
import dev.pinfold.shards.map.Listing;
import dev.pinfold.shards.map.Orders;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.Slots;
import dev.pinfold.shards.wire.Refusals;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// What all work of a shard's leader shares. It goes by the [Orders] that are stored in the shard,
/// never by a map alone: a later leader with an older map must not take back what this one did.
///
/// Safe for use by many threads.
final class Office {
  /// For what is about to happen.
  static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final String ORDERS = "orders";

  final int id;
  final Host host;
  final Leadership leadership;
  final Database database;
  final ShardDatabase shard;
  final Chores chores;
  final Gate gate = new Gate();
  final Meter meter = new Meter();

  /// Its orders, and how far a transfer is.
  final Ledger own;

  /// The transactions that it has promised to commit, and those that it has decided for others.
  final Ledger prepared;
  final Ledger decisions;

  /// By the ids of their transactions.
  final Map<String, Session> sessions = new ConcurrentHashMap<>();

  private volatile @Nullable Orders orders;

  /// Why it takes no requests, whatever its orders; null if it does.
  private volatile @Nullable String closed = "its leader is starting";

  /// The transfer for which it is fenced and has no transaction any more, or 0.
  private volatile long sealed;

  Office(int id, Host host, Leadership leadership) {
    this.id = id;
    this.host = host;
    this.leadership = leadership;
    this.database = leadership.database();
    this.shard = new ShardDatabase(database);
    this.chores = new Chores("shard " + id, leadership);
    this.own = new Ledger(database, "shard");
    this.prepared = new Ledger(database, "prepared");
    this.decisions = new Ledger(database, "decisions");
    this.orders = own.get(ORDERS, Orders.class);
  }

  /// Null before its first.
  @Nullable Orders orders() {
    return orders;
  }

  /// Stores what the map orders, if that is news.
  boolean takeOrders() {
    Orders before = orders;
    Orders next = host.map().orders(id);
    if (next == null
        || (before != null && (next.epoch() <= before.epoch() || next.saysTheSameAs(before)))) {
      return false;
    }
    if (before == null && next.shard().stage() != Shard.Stage.NEW) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              "shard_lost",
              "all copies have lost their data: restore a backup into a new cluster"));
    }
    own.put(ORDERS, next);
    orders = next;
    chores.wake();
    return true;
  }

  /// Ends the transactions behind a fence. Only then may the target copy the rest.
  void seal() {
    Orders now = orders;
    if (now != null && now.isFenced() && closed == null && drain()) {
      sealed = Objects.requireNonNull(now.transfer()).id();
    }
  }

  boolean isSealedFor(long transfer) {
    return sealed == transfer;
  }

  /// Gives transactions a moment to end, and ends those that are not prepared.
  boolean drain() {
    if (!chores.await(sessions::isEmpty, Duration.ofMillis(500))) {
      sessions.values().forEach(Session::cancel);
    }
    return chores.await(sessions::isEmpty, Duration.ofSeconds(1));
  }

  /// @param why null to take requests again
  void close(@Nullable String why) {
    closed = why;
  }

  boolean isOpen() {
    return closed == null;
  }

  /// Its orders, if it takes a request by a route now.
  ///
  /// @throws ProblemException `shard_elsewhere`
  Orders require(Route route) {
    Orders now = orders;
    String why = closed;
    if (why != null || now == null || now.shard().stage() != Shard.Stage.READY) {
      throw elsewhere(why == null ? "its copies are joining" : why);
    }
    if (now.isFenced()) {
      throw elsewhere("it is giving slots to another");
    }
    if (!now.shard().slots().equals(route.slots())
        || now.catalog() > route.catalog()
        || now.catalog() > host.map().header().catalog()) {
      throw elsewhere("the map has changed");
    }
    return now;
  }

  ProblemException elsewhere(String why) {
    return Refusals.elsewhere("shard " + id + " takes no request: " + why);
  }

  /// Makes sure that no other had been elected at a moment.
  void confirm(long since) {
    if (!leadership.isCurrent(since)) {
      throw elsewhere("it has another leader");
    }
  }

  /// The name of a collection in its database.
  String collection(int number) {
    if (host.map().isDropped(number)) {
      throw elsewhere("a collection was dropped");
    }
    return Listing.stored(number);
  }

  /// The numbers of the collections that it has, in their order.
  List<Integer> collections() {
    return database.collections().stream()
        .map(Listing::numberOf)
        .filter(number -> number != 0)
        .sorted()
        .toList();
  }

  /// Waits for the transactions of several shards that may be committed elsewhere.
  void awaitPending() {
    Set<String> pending = gate.pending();
    if (!chores.await(() -> gate.haveLeft(pending), PATIENCE)) {
      throw elsewhere("a transaction waits for its decision");
    }
  }

  /// The shares of counters in some slots.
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
