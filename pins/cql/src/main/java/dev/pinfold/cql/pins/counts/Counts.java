package dev.pinfold.cql.pins.counts;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.Backoff;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.Problem.Kind;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.cql.pins.writers.OpenNumbers;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Mutations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Exact counts without counter columns. Each writer has its own row for a subject; a count is the
/// sum of the rows.
///
/// 1. A row records the included changes ([CountRow]), so recovery adds each change once, however
///    often it is retried.
/// 2. A row is written as a whole, with stamps of the lease ([Writers#stamp()]). Late writes of a
///    former holder of the writer id lose.
/// 3. Writes are grouped: one round at a time writes every subject changed since the last round. A
///    subject that every change touches costs one write a round, not one a change.
/// 4. Acknowledged changes are visible: here from memory, elsewhere from the rows. Unacknowledged
///    changes may be missing, even where a later change of another node builds on them, so a sum
///    can be briefly negative; it is reported as 0.
///
/// Safe for use by many threads.
public final class Counts implements AutoCloseable {

  /// Maximum number of cached subjects, without those that wait for a write.
  private static final int REMEMBERED_MAX = 50_000;

  public static final int PEER_BUCKETS = 16;
  private static final Duration PAUSE_FIRST = Duration.ofMillis(50);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(1);
  private static final long CLOSE_MILLIS = 10_000;

  private static final String READ =
      "SELECT writer, counts, upto, beyond, missing FROM pin_counts WHERE subject = ?";
  private static final String READ_ONE =
      "SELECT counts, upto, beyond, missing FROM pin_counts WHERE subject = ? AND writer = ?";
  private static final String WRITE =
      "INSERT INTO pin_counts (subject, writer, counts, upto, beyond, missing)"
          + " VALUES (?, ?, ?, ?, ?, ?) USING TIMESTAMP ?";
  private static final String READ_SUBJECTS = "SELECT DISTINCT subject FROM pin_counts";
  private static final String READ_PEERS = "SELECT peer FROM counted_peers WHERE bucket = ?";
  private static final String WRITE_PEER = "INSERT INTO counted_peers (bucket, peer) VALUES (?, ?)";

  /// A group of counts written together.
  private static final class Round {
    final Set<OwnCount> counts = new LinkedHashSet<>();
    final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
  }

  private final Cql cql;
  private final Writers writers;
  private final Supplier<OpenNumbers> numbers;
  private final int writer;
  private final int remembered;
  private final Thread flusher;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition work = lock.newCondition();
  private final CountDownLatch closing = new CountDownLatch(1);

  /// Guarded by `lock`; the least recently used first.
  private final Map<CountSubject, OwnCount> own = new LinkedHashMap<>(64, 0.75f, true);

  private Round gathering = new Round();
  private @Nullable Round writing;

  /// Permanent failure of a round and of all later ones: their changes exist in memory only.
  private @Nullable ProblemException broken;

  private boolean closed;

  /// Peers known to be in the directory.
  private final Set<String> directory = new HashSet<>();

  /// Held while rows of dead writers are read and written.
  private final ReentrantLock recovering = new ReentrantLock();

  /// @param numbers snapshots of this node's open change numbers
  public Counts(Cql cql, Writers writers, Supplier<OpenNumbers> numbers) {
    this(cql, writers, numbers, REMEMBERED_MAX);
  }

  Counts(Cql cql, Writers writers, Supplier<OpenNumbers> numbers, int remembered) {
    this.remembered = remembered;
    this.cql = cql;
    this.writers = writers;
    this.numbers = numbers;
    this.writer = writers.number();
    this.flusher = Thread.ofVirtual().name("counts").start(Threads.restarting(this::run));
  }

  /// Adds an applied change of this node. Visible here at once; readers of one subject see all or
  /// nothing of it.
  ///
  /// @param number open until after [#flushed] completes, and added only once
  public void add(long number, CountDeltas deltas) {
    lock.lock();
    try {
      deltas
          .bySubject()
          .forEach((subject, values) -> {
            OwnCount count = count(subject);
            count.add(number, values);
            if (gathering.counts.add(count)) {
              count.awaitRound();
            }
          });
      work.signal();
    } finally {
      lock.unlock();
    }
  }

  /// Runs several calls of [#add], whose changes are then written together.
  public void inOneRound(Runnable additions) {
    lock.lock();
    try {
      additions.run();
    } finally {
      lock.unlock();
    }
  }

  /// Completes when all changes added so far are durable. Fails permanently if this node has lost
  /// its writer id, or is closed before the write: numbers not settled by then stay open until they
  /// are recovered. Callbacks run on the writing thread and must not block.
  public CompletionStage<@Nullable Void> flushed() {
    lock.lock();
    try {
      if (broken != null) {
        return CompletableFuture.failedStage(broken);
      }
      if (!gathering.counts.isEmpty()) {
        return gathering.done.minimalCompletionStage();
      }
      return writing == null
          ? CompletableFuture.completedStage(null)
          : writing.done.minimalCompletionStage();
    } finally {
      lock.unlock();
    }
  }

  /// The counts of a subject, none below zero.
  public long[] of(CountSubject subject) {
    return Arrays.stream(signed(subject)).map(sum -> Math.max(0, sum)).toArray();
  }

  /// Reads the number of pins without a writer id.
  public static long storedPins(Cql cql) {
    long pins = 0;
    for (Row row : cql.rows(cql.prepare(READ).bind(CountSubject.PINS.name()))) {
      pins += CountRow.of(row, CountSubject.PINS).counts().getFirst();
    }
    return pins;
  }

  /// Returns the sums of a subject, which may be negative.
  public long[] signed(CountSubject subject) {
    OwnCount count;
    lock.lock();
    try {
      count = count(subject);
      count.use();
    } finally {
      lock.unlock();
    }
    try {
      long[] sums = new long[subject.size()];
      Row mine = null;
      for (Row row : cql.rows(cql.prepare(READ).bind(subject.name()))) {
        if (row.getInt("writer") == writer) {
          mine = row;
        } else {
          List<Long> counts = CountRow.of(row, subject).counts();
          for (int i = 0; i < sums.length; i++) {
            sums[i] += counts.get(i);
          }
        }
      }
      OpenNumbers open = numbers.get();
      lock.lock();
      try {
        // A count that is not loaded has had no write since before this row was read.
        count.load(CountRow.of(mine, subject), open);
        count.addTo(sums);
      } finally {
        lock.unlock();
      }

      return sums;
    } finally {
      lock.lock();
      try {
        count.unuse();
        forget();
      } finally {
        lock.unlock();
      }
    }
  }

  /// Lists the owners' usage subjects that have rows. Scans the whole table.
  public List<CountSubject> usageSubjects() {
    List<CountSubject> subjects = new ArrayList<>();
    for (Row row : cql.rows(cql.prepare(READ_SUBJECTS).bind())) {
      CountSubject subject =
          CountSubject.usageNamed(Objects.requireNonNull(row.getString("subject")));
      if (subject != null) {
        subjects.add(subject);
      }
    }
    return subjects;
  }

  /// Peers with counts, present or past, sorted by name.
  public Collection<String> peers() {
    List<BoundStatement> reads = new ArrayList<>();
    for (int bucket = 0; bucket < PEER_BUCKETS; bucket++) {
      reads.add(cql.prepare(READ_PEERS).bind((byte) bucket));
    }
    Set<String> peers = new TreeSet<>();
    for (BoundStatement read : reads) {
      for (Row row : cql.rows(read)) {
        peers.add(row.getString("peer"));
      }
    }
    return peers;
  }

  /// Adds a change of a dead writer to its rows, unless included. Returns when that is durable. May
  /// be repeated, also by another node after this one has died.
  ///
  /// @param dead writer taken over by this node
  public void recover(int dead, long number, CountDeltas deltas) {
    recovering.lock();
    try {
      List<CountSubject> subjects = List.copyOf(deltas.bySubject().keySet());
      List<CountRow> rows = read(subjects, dead);
      List<BoundStatement> writes = new ArrayList<>();
      for (int i = 0; i < subjects.size(); i++) {
        CountSubject subject = subjects.get(i);
        CountRow row = rows.get(i);
        // Rewritten even if included: it may be on one replica only.
        writes.add(
            write(
                subject,
                dead,
                row.includes(number)
                    ? row
                    : row.with(number, deltas.bySubject().getOrDefault(subject, new long[0])),
                writers.stamp(dead)));
      }
      enter(subjects);
      cql.write(writes);
    } finally {
      recovering.unlock();
    }
  }

  /// Returns the rows of one subject in a bulk load. They belong to a negative writer id, which no
  /// server can acquire and which differs between loads and shares.
  ///
  /// @param number the timestamp of the load, in microseconds
  public static List<BoundStatement> loaded(
      Cql cql, CountSubject subject, long[] counts, long number, int share) {
    int writer = -1 - (int) ((number / 1_000_000 + share) % Integer.MAX_VALUE);
    List<Long> values = Arrays.stream(counts).boxed().toList();
    BoundStatement row =
        cql.prepare(WRITE).bind(subject.name(), writer, values, number, Set.of(), Set.of(), number);
    return subject.isPeer() ? List.of(row, peerRow(cql, subject.peer())) : List.of(row);
  }

  private static BoundStatement peerRow(Cql cql, String peer) {
    return cql.prepare(WRITE_PEER).bind((byte) Math.floorMod(peer.hashCode(), PEER_BUCKETS), peer);
  }

  private OwnCount count(CountSubject subject) {
    return own.computeIfAbsent(subject, OwnCount::new);
  }

  /// Under the lock.
  private void forget() {
    if (own.size() <= remembered) {
      return;
    }
    Iterator<OwnCount> oldest = own.values().iterator();
    // A few at a time, as some may not be evictable now.
    for (int i = 0; i < 16 && own.size() > remembered && oldest.hasNext(); i++) {
      if (oldest.next().isSpare()) {
        oldest.remove();
      }
    }
  }

  // ---- writing

  private void run() {
    Round round = next();
    while (round != null) {
      ProblemException failure = flush(round);
      if (failure == null) {
        finish(round);
      } else {
        fail(round, failure);
      }
      round = next();
    }
  }

  /// Waits for counts to write; null if there are none and this is closed.
  private @Nullable Round next() {
    lock.lock();
    try {
      writing = null;
      while (gathering.counts.isEmpty() && !closed) {
        work.awaitUninterruptibly();
      }
      if (gathering.counts.isEmpty()) {
        return null;
      }
      writing = gathering;
      gathering = new Round();
      return writing;
    } finally {
      lock.unlock();
    }
  }

  /// Retries a round until it is written or fails permanently. It must not throw, because that
  /// would stop the writer thread.
  private @Nullable ProblemException flush(Round round) {
    if (broken != null) {
      return broken;
    }
    Backoff backoff = new Backoff(PAUSE_FIRST, PAUSE_MAX);
    while (true) {
      try {
        writers.checkLease();
        write(round);
        return null;
      } catch (ProblemException e) {
        if (writers.isLost() || !pause(backoff.next().toMillis())) {
          return e;
        }
      } catch (RuntimeException | Error e) {
        // The thread stays to fail the waiters. Its handler stops a server after an error.
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        return new ProblemException(
            Problem.of(
                Kind.INTERNAL, ErrorCodes.COUNTS_NOT_WRITTEN, "Counts could not be written."),
            e);
      }
    }
  }

  private void fail(Round round, ProblemException failure) {
    lock.lock();
    try {
      broken = failure;
    } finally {
      lock.unlock();
    }
    round.done.completeExceptionally(failure);
  }

  private void write(Round round) {
    List<OwnCount> fresh;
    List<CountSubject> all;
    lock.lock();
    try {
      all = round.counts.stream().map(OwnCount::subject).toList();
      fresh = round.counts.stream().filter(count -> !count.isLoaded()).toList();
    } finally {
      lock.unlock();
    }
    List<CountSubject> subjects = fresh.stream().map(OwnCount::subject).toList();
    List<CountRow> rows = read(subjects, writer);
    // A read also loads a count, so a loaded peer can still be missing from the directory.
    enter(all);
    // Taken before the rows: changes settled by then have been added.
    OpenNumbers open = numbers.get();
    List<BoundStatement> writes = new ArrayList<>();
    lock.lock();
    try {
      for (int i = 0; i < fresh.size(); i++) {
        fresh.get(i).load(rows.get(i), open);
      }
      for (OwnCount count : round.counts) {
        writes.add(write(count.subject(), writer, count.row(open), writers.stamp()));
      }
    } finally {
      lock.unlock();
    }
    cql.writeDeferred(Mutations.packed(cql, writes));
  }

  private void finish(Round round) {
    lock.lock();
    try {
      round.counts.forEach(OwnCount::written);
      forget();
    } finally {
      lock.unlock();
    }
    round.done.complete(null);
  }

  /// Returns whether there is time for another attempt.
  private boolean pause(long millis) {
    try {
      return !closing.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  // ---- rows

  private List<CountRow> read(List<CountSubject> subjects, int of) {
    List<List<Row>> answers =
        cql.all(
            subjects.stream()
                .map(subject -> cql.prepare(READ_ONE).bind(subject.name(), of))
                .toList());
    List<CountRow> rows = new ArrayList<>();
    for (int i = 0; i < subjects.size(); i++) {
      List<Row> answer = answers.get(i);
      rows.add(CountRow.of(answer.isEmpty() ? null : answer.getFirst(), subjects.get(i)));
    }
    return rows;
  }

  private BoundStatement write(CountSubject subject, int of, CountRow row, long stamp) {
    return cql.prepare(WRITE)
        .bind(subject.name(), of, row.counts(), row.upto(), row.beyond(), row.missing(), stamp);
  }

  /// Enters peers into the directory before they have counts.
  private void enter(List<CountSubject> subjects) {
    Set<String> fresh = new LinkedHashSet<>();
    lock.lock();
    try {
      for (CountSubject subject : subjects) {
        if (subject.isPeer() && !directory.contains(subject.peer())) {
          fresh.add(subject.peer());
        }
      }
    } finally {
      lock.unlock();
    }
    cql.write(fresh.stream().map(peer -> peerRow(cql, peer)).toList());
    lock.lock();
    try {
      directory.addAll(fresh);
      if (directory.size() > remembered) {
        directory.clear();
      }
    } finally {
      lock.unlock();
    }
  }

  /// Writes the remaining counts, as long as that is possible.
  @Override
  public void close() {
    closing.countDown();
    lock.lock();
    try {
      closed = true;
      work.signalAll();
    } finally {
      lock.unlock();
    }
    try {
      if (!flusher.join(Duration.ofMillis(CLOSE_MILLIS))) {
        flusher.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      flusher.interrupt();
    }
  }
}
