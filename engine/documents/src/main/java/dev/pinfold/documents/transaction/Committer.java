package dev.pinfold.documents.transaction;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.schema.Schema;
import dev.pinfold.documents.storage.Envelope.Kind;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.WriteBuffer;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The only writer of the database: group commit. Threads that commit queue up. The first becomes
/// the leader: it takes the queue as a group, writes it as one batch with one sync, acknowledges
/// every commit of it, and passes leadership to the next thread in the queue. Concurrent commits
/// thus share one sync, and a single writer needs no thread handoff.
///
/// The leader, of which there is one at a time, maintains these invariants:
///
/// 1. Commits get consecutive sequence numbers, in the order of the batch.
/// 2. Transactions of one group do not conflict: each holds its locks until it is acknowledged. Two
///    of them may edit disjoint parts of one record; their edits are applied one after the other.
/// 3. `lastTouched` is an upper bound for the last commit that wrote a record. An outcome computed
///    from a record read at or after that commit is the record's next version.
/// 4. A schema node is written in or before the first batch whose documents use it.
/// 5. Counts in memory are those of the last commit. On disk they are those of `countsSequence`;
///    later change records contain the remaining differences.
/// 6. Counters are written as absolute values, in the batch of the commits that add to them, see
///    [Counters].
/// 7. Each batch is an entry of the [Journal].
/// 8. A pause queues like a commit, and is never part of a group: commits before it are
///    acknowledged when it begins, later commits are written after it.
/// 9. On a replica, leadership passes on as soon as a batch is proposed, so several groups are in
///    flight. Each is acknowledged when it is applied. A leader that must read their writes waits
///    for them.
/// 10. An [Error] fails the group and the database, because the state in memory may be half
/// updated.
///     Leadership still passes on, and that path allocates no memory.
///
/// Safe for use by many threads.
final class Committer {

  /// Maximum number of commits in a group.
  private static final int GROUP_MAX = 1024;

  /// Size in bytes from which a group takes no further commit.
  private static final int GROUP_BYTES_MAX = 4 << 20;

  /// Commits between two writes of the schema counts.
  private static final int COUNTS_EVERY = 4096;

  private static final int TOUCHED_SLOTS = 1 << 14;

  /// Maximum bytes of retained changes: with large commits fewer than the configured number are
  /// retained, but at least [#CHANGES_MIN].
  private static final long CHANGES_BYTES_MAX = 256L << 20;

  private static final long CHANGES_MIN = 10_000;

  /// Window of the moving average of the size of a change record.
  private static final double CHANGES_AVERAGED = 4_096;

  private final Store store;
  private final Clock clock;
  private final Catalog catalog;
  private final Journal journal;
  private final Counters counters;
  private final CounterArrays arrays;
  private final long changesRetained;

  private final Object monitor = new Object();
  private final ArrayDeque<Commit> queue = new ArrayDeque<>();
  private final CommitDelay delay = new CommitDelay(System::nanoTime);
  private boolean led;

  // The rest belongs to the leader.
  private final long[] lastTouched = new long[TOUCHED_SLOTS];
  private final WriteBuffer batch = new WriteBuffer();
  private final ChangeRecord changeRecord = new ChangeRecord();
  private final KeyMap<byte[]> edited = new KeyMap<>();
  private final Set<CollectionState> dirtyCounts = new LinkedHashSet<>();
  private long lastNumbered;
  private long lastTime;
  private long countsSequence;
  private long firstRetained;
  private double changeBytes;

  private final AtomicLong lastSequence;
  private volatile @Nullable Thread pausing;
  private volatile boolean aborted;
  private final LongAdder syncs = new LongAdder();

  Committer(
      Store store,
      Clock clock,
      Catalog catalog,
      Journal journal,
      long changesRetained,
      long lastSequence,
      long lastTime,
      long firstRetained,
      long countsSequence) {
    this.store = store;
    this.clock = clock;
    this.catalog = catalog;
    this.journal = journal;
    this.counters = new Counters(catalog, journal::drain);
    this.arrays = new CounterArrays(catalog, journal::drain);
    this.changesRetained = changesRetained;
    this.lastSequence = new AtomicLong(lastSequence);
    this.lastNumbered = lastSequence;
    this.lastTime = lastTime;
    this.firstRetained = firstRetained;
    this.countsSequence = countsSequence;
  }

  /// The sequence number of the last visible commit.
  long lastSequence() {
    return lastSequence.get();
  }

  /// Notes that the database has all commits up to one.
  void reached(long sequence) {
    lastSequence.accumulateAndGet(sequence, Math::max);
  }

  Branches branches() {
    return journal.branches();
  }

  /// The number that the next commit will have.
  long nextSequence() {
    return journal.branches().next(lastSequence());
  }

  long syncs() {
    return syncs.sum();
  }

  /// Writes a commit. Returns when it is as durable as requested.
  ///
  /// @return its sequence number
  /// @throws ProblemException the storage's; nothing of the commit was written then
  long commit(Commit commit) {
    verifyNotPausing();
    awaitTurn(commit);
    if (commit.state != Commit.DONE) {
      lead(commit);
    }
    return commit.outcome();
  }

  private void verifyNotPausing() {
    if (Thread.currentThread().equals(pausing)) {
      throw new IllegalStateException(
          "cannot write while commits are paused by the same thread: that would deadlock");
    }
  }

  /// Waits until another leader has written the commit, or until its thread has the lead.
  private void awaitTurn(Commit commit) {
    boolean lead;
    synchronized (monitor) {
      queue.add(commit);
      lead = !led;
      led = true;
    }
    if (!lead) {
      delay.arrived();
      boolean interrupted = false;
      while (commit.state == Commit.WAITING) {
        LockSupport.park(this);
        // The commit may be half-way to the disk and cannot be cancelled.
        interrupted |= Thread.interrupted();
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /// Runs `body` while no commit is being written and all earlier ones are on the device.
  ///
  /// @param body receives the sequence number of the last commit
  /// @throws ProblemException `engine_failed` after an earlier failed write, whose effects are
  ///     unknown; whatever the sync or the body throws
  <T extends @Nullable Object> T pause(LongFunction<T> body) {
    verifyNotPausing();
    Commit turn = Commit.pause();
    awaitTurn(turn);
    pausing = Thread.currentThread();
    try {
      store.verifyWritable();
      journal.drain();
      reached(lastNumbered);
      store.sync();
      return body.apply(lastNumbered);
    } finally {
      pausing = null;
      synchronized (monitor) {
        queue.remove();
      }
      handOn();
    }
  }

  /// Writes the entries that must precede the first commit: a format upgrade or a new timeline.
  ///
  /// @param known the greatest number that a commit has had in any history
  void beginJournal(long known) {
    pause(
        sequence -> {
          journal.avoid(known);
          journal.begin(Math.max(lastTime, clock.millis()));
          return sequence;
        });
  }

  /// Upgrades the database to a format, unless it has that format or a newer one.
  void upgradeFormat(int format) {
    if (format() < format) {
      pause(
          sequence -> {
            journal.upgrade(format, Math.max(lastTime, clock.millis()));
            return sequence;
          });
    }
  }

  int format() {
    return journal.format();
  }

  boolean isVerified() {
    return journal.isVerified();
  }

  /// Marks the derived data as verified.
  ///
  /// @param now whether to store the mark immediately, instead of with the next write
  void markVerified(boolean now) {
    journal.markVerified();
    if (now) {
      pause(
          sequence -> {
            journal.writeEmpty(Math.max(lastTime, clock.millis()));
            return sequence;
          });
    }
  }

  private List<Commit> takeGroup() {
    List<Commit> group = new ArrayList<>();
    synchronized (monitor) {
      int bytes = 0;
      for (Commit next : queue) {
        if (next.isPause() || group.size() >= GROUP_MAX || bytes >= GROUP_BYTES_MAX) {
          break;
        }
        bytes += next.size();
        group.add(next);
      }
      // Commits leave the queue only after the last allocation has succeeded.
      for (int i = 0; i < group.size(); i++) {
        queue.remove();
      }
    }
    return group;
  }

  private void lead(Commit own) {
    List<Commit> group;
    try {
      if (journal.awaitRoom()) {
        delay.await();
      }
      group = takeGroup();
    } catch (RuntimeException | Error e) {
      // Nothing has changed yet, so only the leader's commit fails.
      synchronized (monitor) {
        queue.remove(own);
      }
      handOn();
      throw e;
    }
    Throwable failure = null;
    try {
      writeAndHandOn(group);
    } catch (RuntimeException e) {
      failure = e;
    } catch (Error e) {
      abort(e);
      failure = e;
    }
    for (int i = 0; i < group.size(); i++) {
      Commit commit = group.get(i);
      if (failure != null) {
        commit.failed(failure);
      }
      boolean waits = commit.state == Commit.WAITING;
      commit.state = Commit.DONE;
      if (waits) {
        LockSupport.unpark(commit.thread());
      }
    }
  }

  /// Writes a group, passes the lead on, and waits until the database has the group.
  private void writeAndHandOn(List<Commit> group) {
    CompletableFuture<?> written;
    long last;
    try {
      if (aborted) {
        // A replica would propose the batch before its store rejects it.
        store.verifyWritable();
      }
      delay.started(group.size());
      written = write(group);
      last = lastNumbered;
    } catch (Error e) {
      // The next leader must see the failure.
      abort(e);
      throw e;
    } finally {
      handOn();
    }
    Journal.await(written);
    reached(last);
  }

  private void abort(Error cause) {
    store.abort(cause);
    aborted = true;
  }

  /// Passes the lead to the first in the queue.
  private void handOn() {
    Commit successor;
    synchronized (monitor) {
      successor = queue.peek();
      led = successor != null;
    }
    if (successor != null) {
      successor.state = Commit.LEADING;
      LockSupport.unpark(successor.thread());
    }
  }

  private CompletableFuture<?> write(List<Commit> group) {
    edited.clear();
    // First, as it may read: a failure here leaves everything unchanged.
    counters.add(group);
    arrays.add(group);
    boolean sync = false;
    long first = journal.branches().next(lastNumbered);
    long sequence = first - 1;
    long time = Math.max(lastTime, clock.millis());
    journal.begin(time);
    batch.clear();
    byte[] change = new byte[0];
    for (Commit commit : group) {
      sequence++;
      sync |= commit.sync();
      for (Commit.Counts counts : commit.counts()) {
        schemaOf(counts.collection());
        counts.collection().schema().apply(counts.added(), 1);
        counts.collection().schema().apply(counts.removed(), -1);
        dirtyCounts.add(counts.collection());
      }
      batch.append(commit.writes());
      for (byte[] key : commit.touched()) {
        lastTouched[slot(key)] = sequence;
      }
      for (Commit.Edited edit : commit.edits()) {
        edit(edit, sequence);
      }
      if (sequence > first) {
        batch.put(Table.CHANGES, ChangeRecord.key(sequence - 1), change);
      }
      change = changeRecord.encode(time, commit);
      changeBytes += (change.length - changeBytes) / CHANGES_AVERAGED;
    }
    edited.forEach((key, value) -> batch.put(Table.DOCUMENTS, key, value));
    counters.putInto(batch);
    arrays.putInto(batch);
    boolean countsDue = sequence - countsSequence >= COUNTS_EVERY;
    if (countsDue) {
      putCounts(sequence);
      retain(sequence);
    }
    journal.end(batch, first, sequence, change, time);
    CompletableFuture<?> written = journal.write(batch, sync);
    counters.written();
    arrays.written();
    if (sync) {
      syncs.increment();
    }
    if (countsDue) {
      countsSequence = sequence;
      dirtyCounts.clear();
    }
    lastTime = time;
    for (int i = 0; i < group.size(); i++) {
      group.get(i).committed(first + i);
    }
    lastNumbered = sequence;
    return written;
  }

  private void schemaOf(CollectionState collection) {
    if (!collection.written()) {
      catalog.putCollection(batch, collection);
      collection.markWritten();
    }
    for (Schema.Written node : collection.schema().takeUnwritten()) {
      catalog.putNode(batch, collection.id(), node);
    }
  }

  private void edit(Commit.Edited edit, long sequence) {
    byte[] key = edit.edit().key();
    byte[] before = edited.get(key);
    byte[] after;
    byte[] outcome = edit.outcome();
    if (before == null && outcome != null && lastTouched[slot(key)] <= edit.readSequence()) {
      after = outcome;
    } else {
      if (before == null && lastTouched[slot(key)] > lastSequence()) {
        journal.drain();
      }
      after = edit.edit().apply(before != null ? before : store.get(Table.DOCUMENTS, key));
    }
    edited.put(key, after);
    lastTouched[slot(key)] = sequence;
  }

  private static int slot(byte[] key) {
    int hash = Arrays.hashCode(key);
    return (hash ^ (hash >>> 15)) & (TOUCHED_SLOTS - 1);
  }

  private void putCounts(long sequence) {
    for (CollectionState collection : dirtyCounts) {
      if (!collection.isDropped()) {
        catalog.putCounts(batch, collection);
      }
    }
    catalog.putCountsSequence(batch, sequence);
  }

  private void retain(long sequence) {
    long fit = (long) (CHANGES_BYTES_MAX / Math.max(1, changeBytes));
    long kept = Math.min(changesRetained, Math.max(CHANGES_MIN, fit));
    long first = journal.branches().firstOf(sequence, kept);
    if (first > firstRetained) {
      batch.deleteRange(Table.CHANGES, ChangeRecord.key(firstRetained), ChangeRecord.key(first));
      firstRetained = first;
    }
  }

  /// Marks the counts of collections as changed since they were written. Called before the first
  /// commit.
  void countsChanged(Collection<CollectionState> collections) {
    dirtyCounts.addAll(collections);
  }

  /// Persists the counts, so that a restart does not need to replay them. Called after the
  /// last commit.
  void writeCounts() {
    synchronized (monitor) {
      if (led || !journal.isBegun() || store.failure() != null || dirtyCounts.isEmpty()) {
        return;
      }
      led = true;
    }
    try {
      batch.clear();
      putCounts(lastNumbered);
      store.write(journal.end(batch, Kind.HOUSEKEEPING, lastTime), true);
      countsSequence = lastNumbered;
      dirtyCounts.clear();
    } finally {
      synchronized (monitor) {
        led = false;
      }
    }
  }

  /// The problem of a commit above the maximum size.
  static ProblemException tooLarge(long bytes, long allowed) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.TRANSACTION_TOO_LARGE,
                "the transaction writes " + bytes + " bytes, which exceeds the limit of " + allowed)
            .with("found", bytes)
            .with("allowed", allowed));
  }
}
