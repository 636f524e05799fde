package dev.pinfold.cql.crash;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.schema.CommitLog;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.Mutations;
import dev.pinfold.cql.session.Waiting;
import java.lang.System.Logger;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Hides the writes that a periodic commit log loses when a quorum of nodes crashes.
///
/// On ScyllaDB, plain writes are copied to a [WriteJournal], which is replayed before the first
/// statement after a crash. Cassandra loses conditional writes too, so the server's memory is ahead
/// of the database, and all statements fail until the store is reopened.
///
/// A read or plain write fails if the nodes have returned while it ran. Thread-safe.
public final class CrashSafeCql implements Cql {
  private static final Logger LOG = System.getLogger(CrashSafeCql.class.getName());

  /// The longest wait for another thread's sync or recovery.
  private static final Duration WAIT_MAX = Duration.ofSeconds(10);

  private final Cql cql;
  private final CommitLog commitLog;

  private final LocalNodes nodes;
  private final OutageDetector outages;
  private final Instant opened;

  /// Guards the journal and `synced`.
  private final ReentrantLock lock = new ReentrantLock();

  private final WriteJournal journal;

  /// The number of writes in the journal.
  private volatile long synced;

  /// The executed writes that are not yet in the journal. The list guards itself and `executed`.
  private final List<BoundStatement> unsynced = new ArrayList<>();

  private volatile long executed;
  private volatile @Nullable Problem failure;

  /// Wraps the session of a store. Closing the result closes `cql`.
  public CrashSafeCql(Cql cql, InstantSource clock) {
    this.cql = cql;
    this.commitLog = CommitLog.of(cql.session());

    this.nodes = new LocalNodes(cql.session());
    this.outages = new OutageDetector(nodes, clock);
    this.journal = new WriteJournal(cql, clock);
    this.opened = nodes.starts().afterAll(clock.instant());
  }

  static ProblemException unavailable(String reason) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.UNAVAILABLE,
                ErrorCodes.STORE_UNAVAILABLE,
                "The database has not recovered from an outage: retry later.")
            .with("reason", reason));
  }

  /// Returns why the store must be reopened, or null.
  public @Nullable Problem failure() {
    return failure;
  }

  /// Recovers if that is due, and returns the epoch in which a statement starts.
  private long admit() {
    if (commitLog == CommitLog.SYNCED) {
      return 0;
    }
    if (outages.observe().needsRecovery()) {
      exclusively(this::recover);
    }
    long epoch = outages.observe().epoch();
    verify(epoch);
    return epoch;
  }

  private void verify(long epoch) {
    OutageDetector.State state = outages.observe();
    if (commitLog != CommitLog.SYNCED && (state.needsRecovery() || state.epoch() != epoch)) {
      throw unavailable("a quorum of nodes was lost during the statement");
    }
  }

  private void recover() {
    OutageDetector.State state = outages.observe();
    if (!state.needsRecovery()) {
      return;
    }
    LocalNodes.Starts starts = nodes.starts();
    if (commitLog == CommitLog.LOSES_PLAIN_WRITES) {
      cql.write(Mutations.packed(cql, unsynced()));
      long writes = journal.replay(starts);
      if (writes > 0) {
        LOG.log(
            Logger.Level.INFO, "replayed recent writes after a database restart: rows={0}", writes);
      }
    } else if (starts.hasRestartedSince(opened)) {
      Problem problem =
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              ErrorCodes.STORE_RESTARTED,
              "A quorum of Cassandra nodes has restarted with a periodic commit log and may have"
                  + " lost writes, so the server must reopen the store.");
      failure = problem;
      throw new ProblemException(problem);
    }
    outages.recovered(state.epoch());
  }

  private void exclusively(Runnable action) {
    try {
      if (!lock.tryLock(WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS)) {
        throw unavailable("the journal is busy");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Waiting.interrupted(e);
    }
    try {
      action.run();
    } finally {
      lock.unlock();
    }
  }

  private List<BoundStatement> unsynced() {
    synchronized (unsynced) {
      return List.copyOf(unsynced);
    }
  }

  /// Makes all [deferred writes][#writeDeferred] durable. Concurrent callers share one entry of the
  /// journal.
  ///
  /// @throws ProblemException if that fails, or if the store must be reopened
  public void sync() {
    long wanted = executed;
    long epoch = admit();
    if (synced < wanted) {
      exclusively(() -> {
        if (synced < wanted) {
          verify(epoch);
          List<BoundStatement> writes = unsynced();
          journal.append(writes, outages.observe().since());
          // Another server may have replayed the segment before this entry arrived.
          verify(epoch);
          synchronized (unsynced) {
            unsynced.subList(0, writes.size()).clear();
            synced += writes.size();
          }
        }
      });
    }
  }

  @Override
  public void write(List<? extends Statement<?>> statements) {
    if (!statements.isEmpty()) {
      writeDeferred(statements);
      sync();
    }
  }

  @Override
  public void writeDeferred(List<? extends Statement<?>> statements) {
    long epoch = admit();
    cql.write(statements);
    if (commitLog == CommitLog.LOSES_PLAIN_WRITES) {
      synchronized (unsynced) {
        statements.forEach(this::remember);
        executed = synced + unsynced.size();
      }
    }
    verify(epoch);
  }

  private void remember(Statement<?> statement) {
    if (statement instanceof BatchStatement batch) {
      batch.forEach(this::remember);
    } else {
      unsynced.add((BoundStatement) statement);
    }
  }

  private <T extends @Nullable Object> T read(Supplier<T> read) {
    long epoch = admit();
    T result = read.get();
    verify(epoch);
    return result;
  }

  @Override
  public @Nullable Row one(BoundStatement statement) {
    return this.<@Nullable Row>read(() -> cql.one(statement));
  }

  @Override
  public @Nullable Row serial(BoundStatement statement) {
    return this.<@Nullable Row>read(() -> cql.serial(statement));
  }

  @Override
  public List<List<Row>> all(List<BoundStatement> statements) {
    return read(() -> cql.all(statements));
  }

  @Override
  public Iterable<Row> rows(BoundStatement statement) {
    return () -> {
      long epoch = admit();
      Iterator<Row> rows = cql.rows(statement).iterator();
      return new Iterator<>() {
        @Override
        public boolean hasNext() {
          boolean more = rows.hasNext();
          verify(epoch);
          return more;
        }

        @Override
        public Row next() {
          return rows.next();
        }
      };
    };
  }

  @Override
  public Decision decide(Statement<?> statement) {
    admit();
    return cql.decide(statement);
  }

  @Override
  public CompletionStage<Decision> decideAsync(Statement<?> statement) {
    try {
      admit();
    } catch (ProblemException e) {
      return CompletableFuture.failedStage(e);
    }
    return cql.decideAsync(statement);
  }

  @Override
  public PreparedStatement prepare(String text) {
    return cql.prepare(text);
  }

  @Override
  public CqlSession session() {
    return cql.session();
  }

  @Override
  public void close() {
    cql.close();
  }
}
