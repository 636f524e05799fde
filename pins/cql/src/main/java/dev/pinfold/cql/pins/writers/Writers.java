package dev.pinfold.cql.pins.writers;

import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.uuid.Uuids;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.UpgradeMark;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// This node as a writer, with its id, lease and horizon; and its view of the other writers.
///
/// 1. An id never has two active writers. The holder stops a while before its lease ends; others
///    take the id only after they have seen its row unchanged for longer than a lease. Each node
///    measures with its own monotonic clock. A node ignores periods in which it could not renew its
///    own lease, so a cluster outage does not make live nodes look dead.
/// 2. Late writes of a former holder lose, as stamps increase from holder to holder.
/// 3. The id of a dead writer is reused only after the recovery of its open changes.
/// 4. No change number is below a horizon that a reader has passed: a new writer waits until all
///    readers have seen it, if there are others. This requires a clock skew below
///    [LeaseTimes#joining()]; the skew between this node and the cluster is checked at the start.
///
/// Safe for use by many threads.
public final class Writers implements AutoCloseable {

  private static final Logger LOG = System.getLogger(Writers.class.getName());

  private static final int TRIES = 64;
  private static final Duration CLOCKS_DIFFER_MAX = Duration.ofSeconds(1);
  private static final Duration TELLING = Duration.ofMillis(500);
  private static final Duration CACHED = Duration.ofMillis(100);
  private static final Duration LATE = Duration.ofSeconds(20);
  private static final Duration LOOK = Duration.ofMillis(50);
  private static final Duration CLOSE = Duration.ofSeconds(10);

  private static final String NOW = "SELECT now() AS now FROM system.local";

  /// A row of another node.
  ///
  /// @param since first sighting of this version, by the monotonic clock, after the read
  private record Seen(WriterRow row, long since) {}

  /// @param since start of the read, by the monotonic clock
  private record Horizon(Watermark progress, long since) {}

  private final Cql cql;
  private final WriterTable table;
  private final String node;
  private final LeaseTimes times;
  private final Clock clock;
  private final LongSupplier nanos;
  private final WriterLease own;
  private final boolean alone;

  /// Whether no server of release 1.0.0 held a writer id at the last observation.
  private volatile boolean upgraded;

  private volatile boolean marked;
  private final Map<Integer, WriterLease> taken = new ConcurrentHashMap<>();
  private final List<Thread> threads = new ArrayList<>();

  private final ReentrantLock lock = new ReentrantLock();
  private final CountDownLatch closed = new CountDownLatch(1);
  private Map<Integer, Seen> seen = Map.of();

  /// Time of the last look at other writers, by the monotonic clock.
  private long observed;

  private final ReentrantLock reading = new ReentrantLock();
  private volatile @Nullable Horizon others;
  private volatile @Nullable Supplier<OpenNumbers> numbers;
  private volatile LongSupplier newest = () -> Long.MAX_VALUE;
  private volatile int running;

  /// Takes a writer id, starts the renewal of its lease, and returns when changes may begin.
  ///
  /// @param node name of this node, for people
  /// @throws ProblemException `store_writers_exhausted`, `store_clock_differs`,
  ///   `upgrade_incomplete`
  public static Writers open(Cql cql, String node, LeaseTimes times) {
    Writers writers = new Writers(cql, node, times, Clock.systemUTC(), System::nanoTime);
    try {
      writers.start();
      writers.excludeSchema1();
      return writers;
    } catch (RuntimeException e) {
      writers.close();
      throw e;
    }
  }

  /// Takes a writer id; starts no background work before [#start()].
  public Writers(Cql cql, String node, LeaseTimes times, Clock clock, LongSupplier nanos) {
    this.cql = cql;
    this.table = new WriterTable(cql);
    this.node = node;
    this.times = times;
    this.clock = clock;
    this.nanos = nanos;
    checkClock(cql, clock);
    this.own = claim();
    // A writer that is not seen here has yet to see this one.
    List<WriterRow> rows = table.rows();
    this.upgraded = rows.stream().allMatch(WriterRow::isUpgraded);
    this.running = (int) rows.stream().filter(row -> !row.isFree()).count();
    this.alone = rows.stream().allMatch(row -> row.isFree() || isOwn(row));
  }

  private static void checkClock(Cql cql, Clock clock) {
    Instant before = clock.instant();
    Row row = Objects.requireNonNull(cql.one(cql.prepare(NOW).bind()));
    Instant after = clock.instant();
    Instant there =
        Instant.ofEpochMilli(Uuids.unixTimestamp(Objects.requireNonNull(row.getUuid("now"))));
    if (there.isBefore(before.minus(CLOCKS_DIFFER_MAX))
        || there.isAfter(after.plus(CLOCKS_DIFFER_MAX))) {
      throw new ProblemException(
          Problem.of(
                  Kind.UNAVAILABLE,
                  ErrorCodes.STORE_CLOCK_DIFFERS,
                  "The clocks of this node and the database cluster differ by more than a second:"
                      + " synchronize both with NTP, then restart.")
              .with("here", after.toString())
              .with("there", there.toString()));
    }
  }

  /// Takes an id. All attempts share one incarnation: an attempt that arrives late, after its
  /// answer timed out, is recognised as this writer's, and no id stays blocked until a lease ends.
  private WriterLease claim() {
    UUID incarnation = WriterRow.newIncarnation();
    for (int i = 0; i < TRIES; i++) {
      List<WriterRow> rows = table.rows();
      WriterRow from = claimable(rows, incarnation);
      int writer = from == null ? rows.size() : from.writer();
      if (writer >= WriterTable.WRITERS_MAX) {
        throw new ProblemException(
            Problem.of(
                    Kind.LIMIT,
                    ErrorCodes.STORE_WRITERS_EXHAUSTED,
                    "All writer ids are in use: stop nodes that are not needed, or wait"
                        + " until the dead ones have been recovered.")
                .with("max", WriterTable.WRITERS_MAX));
      }
      long horizon =
          Math.max(from == null ? 0 : from.horizon(), WriterLease.micros(clock.instant()));
      WriterLease hold = take(from, writer, incarnation, horizon);
      if (hold != null) {
        return hold;
      }
    }
    throw new ProblemException(
        Problem.of(
                Kind.BUSY,
                ErrorCodes.STORE_WRITERS_BUSY,
                "Could not acquire a writer id because of concurrent starts: restart this node.")
            .with("tries", TRIES));
  }

  private static @Nullable WriterRow claimable(List<WriterRow> rows, UUID incarnation) {
    WriterRow free = null;
    for (WriterRow row : rows) {
      if (row.incarnation().equals(incarnation)) {
        return row;
      }
      if (free == null && row.isFree()) {
        free = row;
      }
    }
    return free;
  }

  private @Nullable WriterLease take(
      @Nullable WriterRow from, int writer, UUID incarnation, long horizon) {
    WriterRow to = new WriterRow(writer, incarnation, null, horizon, 0, node);
    return WriterLease.take(table, times, clock, nanos, from, to);
  }

  private boolean isOwn(WriterRow row) {
    return row.writer() == number();
  }

  /// Starts the renewal of the lease, and waits until all readers have seen this writer.
  public void start() {
    threads.add(every("lease", times.renewal(), this::renew));
    threads.add(every("horizon", TELLING, this::tell));
    if (!alone) {
      pause(times.joining());
    }
  }

  /// Waits until no server of schema 1 holds an id, because it cannot read this server's writes.
  /// Such a server keeps running after `cql apply`. The id of a dead one is taken over.
  private void excludeSchema1() {
    for (WriterRow first : table.rows()) {
      WriterRow row = first;
      while (row.isOfSchema1() && !takeOver(row.writer()) && pause(TELLING)) {
        row = Objects.requireNonNull(table.now(row.writer()));
        if (row.isOfSchema1() && !row.equals(first)) {
          throw new ProblemException(
              Problem.of(
                      Kind.CONFLICT,
                      ErrorCodes.UPGRADE_INCOMPLETE,
                      "A server from before release 1.0.0 is running on this keyspace: stop it, or"
                          + " upgrade all servers to 1.0.0 first.")
                  .with("server", row.node()));
        }
      }
    }
  }

  /// Sets the [UpgradeMark] now, or in the background once no server of release 1.0.0 holds an id.
  public void startUpgrade() {
    try {
      mark(alone ? Duration.ZERO : times.lease());
    } catch (ProblemException e) {
      LOG.log(Level.WARNING, "marking the keyspace as upgraded failed and will be retried", e);
    }
    if (!marked) {
      threads.add(every("upgrade", times.renewal(), () -> mark(times.lease())));
    }
  }

  /// @param notice the time in which the changes that have not seen the mark reserve their numbers
  private void mark(Duration notice) {
    if (upgraded && !marked) {
      UpgradeMark.set(cql, notice);
      marked = true;
    }
  }

  private Thread every(String name, Duration pause, Runnable task) {
    return Thread.ofVirtual()
        .name(name)
        .start(
            Threads.restarting(() -> {
              while (pause(pause)) {
                try {
                  task.run();
                } catch (ProblemException e) {
                  // Retried; if it goes on, the lease ends and reports the cause.
                  own.failed(e);
                }
              }
            }));
  }

  /// @return false if this was closed
  private boolean pause(Duration pause) {
    try {
      return !closed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  // ---- this writer

  /// Returns the names of the other nodes whose leases have not expired by this node's clock.
  public List<String> others() {
    Instant now = clock.instant();
    return table.rows().stream()
        .filter(row -> row.writer() != number() && row.lease() != null && row.lease().isAfter(now))
        .map(WriterRow::node)
        .toList();
  }

  /// The id of this writer.
  public int number() {
    return own.row().writer();
  }

  /// Returns the time of this writer's clock in microseconds.
  public long micros() {
    return WriterLease.micros(clock.instant());
  }

  /// The lower bound of this writer's change numbers.
  public long first() {
    return own.row().horizon();
  }

  /// Checks the lease, before each write under this id.
  ///
  /// @throws ProblemException `store_lease_lost`
  public void checkLease() {
    own.check();
  }

  /// Checks the lease for a change, waiting briefly if the cluster is only slow. A burst of
  /// changes, such as an import, can delay the renewal and would otherwise be rejected.
  ///
  /// @throws ProblemException `store_lease_lost`
  public void awaitLease() {
    for (long waited = 0; own.isLate() && waited < LATE.toMillis(); waited += LOOK.toMillis()) {
      if (!pause(LOOK)) {
        break;
      }
    }
    checkLease();
  }

  /// Returns whether another node has taken the id: this one never writes again.
  public boolean isLost() {
    return own.isLost();
  }

  /// Why this writer never writes again; null if it may.
  public @Nullable Problem loss() {
    if (!own.isLost() || closed.getCount() == 0) {
      return null;
    }
    Problem loss =
        own.isGone()
            ? Problem.of(
                Kind.CORRUPT,
                ErrorCodes.STORE_EMPTIED,
                "This node's writer id is missing from the database, as after truncating its tables: stop"
                    + " all nodes, load the backup, then start them.")
            : Problem.of(
                Kind.UNAVAILABLE,
                ErrorCodes.STORE_WRITER_LOST,
                "This node stalled past its lease, and another node took over its writer id.");
    return loss.with("writer", number());
  }

  /// A timestamp for a row with this writer only; see [WriterLease#stamp()].
  public long stamp() {
    return own.stamp();
  }

  /// Begins to publish the horizon.
  public void publish(Supplier<OpenNumbers> open) {
    numbers = open;
  }

  /// Also publishes a number that no change of a pin under this id exceeds.
  public void publishNewest(LongSupplier number) {
    newest = number;
  }

  /// Renews all leases of this node, and observes those of others.
  public void renew() {
    boolean had = !own.isLost();
    own.renew();
    Problem loss = had ? loss() : null;
    if (loss != null) {
      LOG.log(Level.WARNING, "{0} {1}", loss.message(), loss.details());
    }
    taken.values().forEach(WriterLease::renew);
    taken.values().removeIf(WriterLease::isLost);
    observe();
  }

  /// Publishes the horizon.
  public void tell() {
    Supplier<OpenNumbers> open = numbers;
    if (open != null && !own.isLost()) {
      long horizon = open.get().horizon();
      table.tell(
          number(),
          own.row().incarnation(),
          new Watermark(horizon, Math.min(horizon, newest.getAsLong())),
          own.stamp());
    }
  }

  // ---- other writers

  /// Returns whether the [UpgradeMark] is set, and no server of release 1.0.0 holds an id. One that
  /// was starting while the mark was set can still acquire one.
  public boolean isUpgraded() {
    return marked && upgraded;
  }

  /// Returns the number of ids that were held at the last renewal.
  public int running() {
    return running;
  }

  /// Returns an exclusive upper bound of the ids in use at the last [#othersHorizon]. It includes
  /// the next unused id.
  public int idLimit() {
    return table.used() + 1;
  }

  /// The least horizon of the other writers, dead ones included until they are recovered;
  /// `Long.MAX_VALUE` if there are none. Readers take their own horizon before this one.
  public long othersHorizon() {
    return othersProgress().horizon();
  }

  /// Returns [#othersHorizon] with the newest change under any other id.
  public Watermark othersProgress() {
    Horizon last = others;
    if (last != null && isFresh(last)) {
      return last.progress;
    }
    reading.lock();
    try {
      last = others;
      if (last != null && isFresh(last)) {
        return last.progress;
      }
      long since = nanos.getAsLong();
      Watermark progress = Watermark.NONE;
      for (Map.Entry<WriterRow, Watermark> row : table.watermarks().entrySet()) {
        if (!isOwn(row.getKey())) {
          progress =
              progress.and(
                  row.getKey().isFree()
                      ? new Watermark(Long.MAX_VALUE, row.getKey().horizon())
                      : row.getValue());
        }
      }
      others = new Horizon(progress, since);
      return progress;

    } finally {
      reading.unlock();
    }
  }

  private boolean isFresh(Horizon horizon) {
    return nanos.getAsLong() - horizon.since < CACHED.toNanos();
  }

  private void observe() {
    List<WriterRow> rows = table.rows();
    long now = nanos.getAsLong();
    lock.lock();
    try {
      // After a failed renewal of its own lease this node restarts the observation: the others may
      // have failed, too.
      boolean watched = isWatching(now);
      Map<Integer, Seen> next = new HashMap<>();
      for (WriterRow row : rows) {
        if (!row.isFree() && !isOwn(row) && !taken.containsKey(row.writer())) {
          Seen before = seen.get(row.writer());
          next.put(
              row.writer(),
              watched && before != null && before.row.equals(row) ? before : new Seen(row, now));
        }
      }
      seen = next;
      running = next.size() + 1;
      upgraded = rows.stream().allMatch(WriterRow::isUpgraded);
      observed = now;
    } finally {
      lock.unlock();
    }
  }

  /// Dead writers to recover: those whose rows have stayed unchanged for longer than a lease, and
  /// those taken over by this node and not recovered yet.
  public List<Integer> expired() {
    lock.lock();
    try {
      return Stream.concat(
              seen.values().stream().filter(this::isExpired).map(one -> one.row.writer()),
              taken.keySet().stream())
          .distinct()
          .sorted()
          .toList();
    } finally {
      lock.unlock();
    }
  }

  private boolean isExpired(Seen one) {
    long now = nanos.getAsLong();
    return now - one.since > times.lease().plus(times.margin()).toNanos() && isWatching(now);
  }

  /// Returns whether the last observation is recent.
  private boolean isWatching(long now) {
    return now - observed <= times.lease().toNanos();
  }

  /// Takes the id of a dead writer, to recover its changes.
  ///
  /// @return whether this node holds it: false if another node was faster, or if the writer lives
  public boolean takeOver(int writer) {
    if (taken.containsKey(writer)) {
      return true;
    }
    Seen dead;
    lock.lock();
    try {
      dead = seen.get(writer);
    } finally {
      lock.unlock();
    }
    if (dead == null || !isExpired(dead)) {
      return false;
    }
    long horizon =
        table.watermarks().entrySet().stream()
            .filter(row -> row.getKey().incarnation().equals(dead.row.incarnation()))
            .mapToLong(row -> row.getValue().horizon())
            .findFirst()
            .orElse(dead.row.horizon());
    WriterLease hold = take(dead.row, writer, WriterRow.newIncarnation(), horizon);
    if (hold == null) {
      return false;
    }
    taken.put(writer, hold);
    return true;
  }

  /// The horizon of a writer taken over: all its changes below are settled.
  public long horizon(int writer) {
    return hold(writer).row().horizon();
  }

  /// A timestamp for a row of a writer taken over; see [WriterLease#stamp()].
  ///
  /// @throws ProblemException `store_lease_lost`, also if another node has taken the id since
  public long stamp(int writer) {
    return hold(writer).stamp();
  }

  private WriterLease hold(int writer) {
    WriterLease hold = taken.get(writer);
    if (hold == null) {
      throw new ProblemException(
          Problem.of(
                  Kind.UNAVAILABLE,
                  ErrorCodes.STORE_LEASE_LOST,
                  "This node does not hold the lease to recover that writer; another node is recovering it.")
              .with("writer", writer));
    }
    return hold;
  }

  /// Releases the id of a dead writer after all its changes are settled.
  ///
  /// @param above greater than all change numbers found of it
  public void recovered(int writer, long above) {
    WriterLease hold = hold(writer);
    try {
      hold.free(Math.max(above, WriterLease.micros(clock.instant())));
    } finally {
      taken.remove(writer, hold);
    }
  }

  /// Stops, and releases the id if no change is open. Otherwise the lease runs out and another node
  /// recovers the open changes.
  @Override
  public void close() {
    closed.countDown();
    join();
    Supplier<OpenNumbers> open = numbers;
    if (open == null) {
      own.free(first());
      return;
    }
    OpenNumbers last = open.get();
    if (last.open().isEmpty()) {
      own.free(last.next());
    }
  }

  private void join() {
    try {
      for (Thread thread : threads) {
        if (!thread.join(CLOSE)) {
          thread.interrupt();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      threads.forEach(Thread::interrupt);
    }
  }
}
