package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Continuously backs up the documents of a database whose files are out of reach, such as a
/// sharded one. It uses only read views and the change feed, so the archive does not depend on the
/// shards. Each [#step] adds a restore point in which every transaction is complete or absent.
///
/// It is used like an [Archiver]. Several nodes may each run one; the archive's lease selects the
/// writer.
///
/// Safe for use by many threads.
public final class LogicalArchiver implements AutoCloseable {

  /// The document that names the archive from which a database was restored.
  private static final String ORIGIN_COLLECTION = "$cluster.backup";

  private static final String ORIGIN = "origin";

  private static final int ATTEMPTS = 5;

  private final Database database;
  private final Archive archive;
  private final Duration baseEvery;
  private final InstantSource clock;
  private final long branch;
  private final TimelineGuard guard;
  private final Lease lease;
  private final AtomicBoolean distrusted = new AtomicBoolean();
  private volatile @Nullable Term term;
  private boolean unreadable;

  /// A period in which this archiver holds the lease and writes entries without a gap.
  private final class Term {
    final LogicalJournal journal;
    volatile @Nullable BaseBackup base;

    Term(long number, Position last, @Nullable String feed) {
      this.journal =
          new LogicalJournal(database, archive, number, last, feed, clock, this::require);
    }

    void require() {
      if (leased() != this) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.BUSY,
                ErrorCodes.BACKUP_IN_USE,
                "the journal in " + archive.location() + " was interrupted or has another writer"));
      }
    }
  }

  /// Creates an archiver without accessing the archive.
  ///
  /// @param writer this node's name, which no other node of the database has
  /// @param baseEvery the maximum interval between base backups while the database changes
  /// @param lease how long the archive stays reserved for a writer that has disappeared
  public LogicalArchiver(
      Database database,
      Archive archive,
      String writer,
      Duration baseEvery,
      Duration lease,
      InstantSource clock) {
    this.database = database;
    this.archive = archive;
    this.baseEvery = baseEvery;
    this.clock = clock;
    this.branch = HexFormat.fromHexDigitsToLong(database.identity());
    this.guard = new TimelineGuard(archive, branch);
    this.lease = new Lease(archive, guard.holder(writer), lease, clock);
  }

  /// Lets a database that was restored from an archive continue it, on a new timeline.
  public static void inherit(Database restored, Archive archive) {
    String owner = archive.database();
    if (owner != null) {
      restored.collection(ORIGIN_COLLECTION).put(ORIGIN, origin(owner));
    }
  }

  /// Archives everything that was committed before the call.
  ///
  /// @throws ProblemException `backup_in_use`, `backup_of_another_database`,
  ///   `backup_of_another_timeline`, and the errors of [Archive] and of the database
  public synchronized void step() {
    if (unreadable) {
      // A node that cannot read the database leaves the lease to one that can.
      database.readView().close();
      unreadable = false;
    }
    for (int attempt = 1; ; attempt++) {
      Term now = leased();
      try {
        now.journal.append(false);
        return;
      } catch (ProblemException e) {
        boolean gap = e.problem().code().equals(ErrorCodes.CHANGES_GONE);
        if (gap) {
          term = afterGap(now.journal.term() + 1, archive.timeline());
        }
        if (attempt == ATTEMPTS || !(gap || DocumentCut.isTransient(e))) {
          unreadable = e.problem().code().equals(ErrorCodes.SHARD_UNAVAILABLE);
          throw e;
        }
      }
    }
  }

  private Term leased() {
    lease.keep(() -> {
      term = null;
      archive.claim(identity());
      guard.check(lease.current());
      // The mark lets a cluster keep its archive if a recovery changes its identity.
      if (database.isSharded() && database.collection(ORIGIN_COLLECTION).get(ORIGIN) == null) {
        inherit(database, archive);
      }
    });
    Term now = term;
    if (now == null) {
      now = resume();
      term = now;
    }
    return now;
  }

  /// Returns the id under which this database may claim the archive.
  private String identity() {
    String owner = archive.database();
    if (owner == null || owner.equals(database.identity())) {
      return database.identity();
    }
    return Arrays.equals(database.collection(ORIGIN_COLLECTION).get(ORIGIN), origin(owner))
        ? owner
        : database.identity();
  }

  private static byte[] origin(String owner) {
    return ("{\"archive\":\"" + owner + "\"}").getBytes(UTF_8);
  }

  /// Starts a term at the end of the archive if this database has written it.
  private Term resume() {
    Timeline timeline = archive.timeline();
    Part last = timeline.at(Moment.NEWEST);
    long number = Math.max(lease.number(), last == null ? 0 : last.term() + 1);
    Timeline.Route route = timeline.find(Moment.NEWEST);
    if (last == null || route == null || last.end().branch() != branch) {
      return afterGap(number, timeline);
    }
    try {
      Term resumed = new Term(number, last.end(), LogicalEntry.lastOf(archive, last).feed());
      resumed.base = route.base().isWhole(archive) ? route.base() : null;
      resumed.journal.bytes().set(route.bytes() - route.base().bytes());
      return resumed;
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      return afterGap(number, timeline);
    }
  }

  /// Starts a term whose entries follow no earlier one, and have numbers and times above theirs.
  private Term afterGap(long number, Timeline timeline) {
    long entry = timeline.parts().stream().mapToLong(part -> part.end().entry()).max().orElse(0);
    Part last = timeline.at(Moment.NEWEST);
    long time = last == null ? 0 : last.end().time();
    return new Term(number, new Position(entry, branch, 0, entry, time), null);
  }

  /// Takes a base backup if one is due and this archiver holds the lease. [#step] may run
  /// meanwhile.
  ///
  /// @return whether it took one
  public boolean base() {
    Term now = term;
    LogicalEntry point = now == null ? null : now.journal.point();
    if (now == null || point == null) {
      return false;
    }
    BaseBackup last = now.base;
    boolean repairs = distrusted.get();
    AtomicLong journal = now.journal.bytes();
    if (last != null
        && !repairs
        && !last.isOutdated(point.position(), journal.get(), clock.instant().minus(baseEvery))) {
      return false;
    }
    now.base =
        new LogicalBaseWriter(database, archive, now.journal.term(), () -> checkpoint(now), clock)
            .make();
    journal.set(0);
    distrusted.compareAndSet(repairs, false);
    return true;
  }

  private synchronized LogicalEntry checkpoint(Term now) {
    now.require();
    now.journal.append(true);
    return Objects.requireNonNull(now.journal.point());
  }

  /// Checks that all objects for the latest restore point exist, and schedules a base backup if
  /// they do not. Call this from the thread that calls [#base].
  public void survey() {
    Term now = term;
    LogicalEntry point = now == null ? null : now.journal.point();
    if (now != null && point != null && !archive.canRestore(point.position())) {
      now.base = null;
    }
  }

  /// Schedules a base backup. Call this when the archive is found damaged.
  public void distrust() {
    distrusted.set(true);
  }

  /// Returns the state of the archive, or null while this archiver is not its writer. Restore
  /// points are numbered like commits. Never blocks.
  public Archiver.@Nullable Progress progress() {
    Term now = term;
    LogicalEntry point = now == null ? null : now.journal.point();
    if (now == null || point == null) {
      return null;
    }
    Position end = point.position();
    BaseBackup base = distrusted.get() ? null : now.base;
    return new Archiver.Progress(
        end.entry(), end.commit(), end.moment(), base == null ? null : base.end().moment());
  }

  /// Releases the lease.
  @Override
  public synchronized void close() {
    term = null;
    lease.release();
  }
}
