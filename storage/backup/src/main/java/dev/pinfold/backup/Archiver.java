package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.JournalEntry;
import dev.pinfold.documents.storage.JournalReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Continuously backs up an open database.
///
/// One thread calls [#step] every second to archive the journal. The same or another thread calls
/// [#base] to take a base backup when one is due; a separate thread keeps a long copy from delaying
/// the journal. Neither call blocks writes to the database.
///
/// After a failure, the next call resumes where the archive ends. If the journal after that point
/// is no longer available, the archive has a gap and a base backup becomes due.
public final class Archiver implements AutoCloseable {

  /// A journal segment receives no more entries once it has reached this size.
  private static final long PIECE_BYTES_MAX = 16 << 20;

  /// A base backup of this size is too short to be worth throttling.
  private static final long UNTHROTTLED_BYTES_MAX = 64 << 20;

  /// The configuration of an archiver.
  ///
  /// @param writer this machine's name, which a competing writer sees in its error
  /// @param scratch a dedicated temporary directory on the database's file system; its parent must
  ///   exist
  /// @param baseEvery the maximum interval between base backups while the database changes
  /// @param lease how long the archive stays reserved for a writer that has disappeared
  public record Options(String writer, Path scratch, Duration baseEvery, Duration lease) {}

  /// The state of the archive.
  ///
  /// @param entry the number of the last archived journal entry
  /// @param commit the last archived commit
  /// @param time the time of that entry
  /// @param base the time of the base backup that a restore would start from, or null if none
  ///   exists yet
  public record Progress(long entry, long commit, Instant time, @Nullable Instant base) {}

  /// A period in which this archiver holds the lease and writes segments without a gap.
  private static final class Term {
    final long number;
    final AtomicLong bytesSinceBase = new AtomicLong();
    volatile Position archived;
    volatile @Nullable BaseBackup base;

    Term(long number, Position archived) {
      this.number = number;
      this.archived = archived;
    }
  }

  private final Database database;
  private final Archive archive;
  private final Duration baseEvery;
  private final InstantSource clock;
  private final Envelope begun;
  private final TimelineGuard guard;
  private final Lease lease;
  private final BaseBackupWriter bases;
  private final SegmentMerger merger;
  private final ClockSetbacks setbacks;
  private final AtomicBoolean distrusted = new AtomicBoolean();
  private volatile @Nullable Term term;
  private @Nullable JournalReader journal;

  /// Creates an archiver without accessing the archive.
  ///
  /// @param database a database that retains its journal and has no other journal reader
  public Archiver(Database database, Archive archive, Options options, InstantSource clock) {
    this.database = database;
    this.archive = archive;
    this.baseEvery = options.baseEvery();
    this.clock = clock;
    this.begun = database.beginJournal();
    this.guard = new TimelineGuard(archive, begun.branch());
    this.lease = new Lease(archive, guard.holder(options.writer()), options.lease(), clock);
    this.bases = new BaseBackupWriter(database, archive, options.scratch(), clock);
    this.setbacks = new ClockSetbacks(archive, clock);
    this.merger = new SegmentMerger(archive);
  }

  /// Archives everything that was committed before the call.
  ///
  /// @throws ProblemException `backup_in_use`, `backup_of_another_database`,
  ///   `backup_of_another_timeline`, and the errors of [Archive]
  public void step() {
    Envelope latest = Objects.requireNonNull(database.journalEnd());
    long end = latest.number();
    boolean done = false;
    try {
      Term now = leased();
      setbacks.note(Instant.ofEpochMilli(latest.time()));
      if (now.archived.entry() < end && database.failure() == null) {
        // Make unsynced commits durable before they are archived.
        database.sync();
      }
      while (archivePiece(now) && Objects.requireNonNull(term).archived.entry() < end) {
        now = leased();
      }
      done = true;
    } finally {
      if (!done) {
        closeJournal();
      }
    }
  }

  /// Keeps the lease without archiving, and returns false if [#step] has to continue a new term.
  public boolean keepTerm() {
    Term before = term;
    return before != null && leased() == before;
  }

  private Term leased() {
    lease.keep(() -> {
      term = null;
      archive.claim(database.identity());
      guard.check(lease.current());
    });
    Term now = term;
    if (now == null) {
      closeJournal();
      now = resume();
      term = now;
    }
    return now;
  }

  /// Starts a term at the end of the archive if the journal continues from there, and otherwise at
  /// the end of the journal.
  private Term resume() {
    Timeline timeline = archive.timeline();
    Part last = timeline.at(Moment.NEWEST);
    long number = Math.max(lease.number(), last == null ? 0 : last.term() + 1);
    Timeline.Route route = timeline.find(Moment.NEWEST);
    if (last == null || route == null || !goesOn(last.end())) {
      return anew(number);
    }
    Term resumed = new Term(number, last.end());
    resumed.base = route.base().isWhole(archive) ? route.base() : null;
    resumed.bytesSinceBase.set(route.pieces().stream().mapToLong(JournalSegment::bytes).sum());
    return resumed;
  }

  private Term anew(long number) {
    return new Term(number, Position.of(database.beginJournal()));
  }

  private boolean goesOn(Position position) {
    try (JournalReader reader = database.journal(position.envelope(begun))) {
      reader.next();
      return true;
    } catch (ProblemException e) {
      requireGap(e);
      return false;
    }
  }

  private static void requireGap(ProblemException e) {
    if (!Set.of(ErrorCodes.JOURNAL_GONE, ErrorCodes.JOURNAL_DAMAGED).contains(e.problem().code())) {
      throw e;
    }
  }

  /// Archives the next entries and returns whether there were any.
  private boolean archivePiece(Term now) {
    List<JournalEntry> entries;
    try {
      entries = read(now.archived);
    } catch (ProblemException e) {
      requireGap(e);
      closeJournal();
      term = anew(now.number + 1);
      return false;
    }
    if (entries.isEmpty()) {
      return false;
    }
    PackedSegment packed = PackedSegment.of(now.number, entries);
    archive.put(packed.segment().name(), packed.content());
    now.archived = packed.segment().end();
    now.bytesSinceBase.addAndGet(packed.content().length);
    if (journal != null) {
      journal.release();
    }
    // The upload may have outlasted the lease. The next writer continues from the segments that it
    // saw, so they must not be merged.
    if (leased() == now) {
      merger.add(packed);
    }
    return true;
  }

  /// Reads the next entries of one timeline, up to the size of a segment.
  private List<JournalEntry> read(Position after) {
    JournalReader reader = journal == null ? database.journal(after.envelope(begun)) : journal;
    journal = reader;
    List<JournalEntry> entries = new ArrayList<>();
    long bytes = 0;
    while (bytes < PIECE_BYTES_MAX) {
      JournalEntry next = reader.next();
      if (next == null) {
        break;
      }
      if (!entries.isEmpty() && next.envelope().branch() != entries.getLast().envelope().branch()) {
        // This entry is read again for the next segment.
        closeJournal();
        break;
      }
      entries.add(next);
      bytes += next.size();
    }
    return entries;
  }

  /// Takes a base backup if one is due and this archiver holds the lease.
  ///
  /// @return whether it took one
  /// @throws IOException if the scratch directory cannot be used
  public boolean base() throws IOException {
    Term now = term;
    if (now == null || !isBaseDue(now)) {
      return false;
    }
    long behind = now.bytesSinceBase.get();
    boolean whole = distrusted.get();
    // Without an intact base backup, nothing can be restored until this one is complete.
    BaseBackup last = whole ? null : now.base;
    now.base = bases.make(now.number, whole, last != null && last.bytes() > UNTHROTTLED_BYTES_MAX);
    now.bytesSinceBase.addAndGet(-behind);
    distrusted.compareAndSet(whole, false);
    return true;
  }

  private boolean isBaseDue(Term now) {
    BaseBackup last = now.base;
    return last == null
        || distrusted.get()
        || last.isOutdated(
            now.archived, now.bytesSinceBase.get(), clock.instant().minus(baseEvery));
  }

  /// Checks that all objects for the latest restore point exist, and schedules a base backup if
  /// they do not. Call this from the thread that calls [#base].
  public void survey() {
    Term now = term;
    if (now != null && !archive.canRestore(now.archived)) {
      now.base = null;
    }
  }

  /// Schedules a base backup that reuses no chunks. Call this when the archive is found damaged.
  public void distrust() {
    distrusted.set(true);
  }

  /// Returns the state of the archive, or null while this archiver is not its writer. Any thread
  /// may call this.
  public @Nullable Progress progress() {
    Term now = term;
    if (now == null) {
      return null;
    }
    Position archived = now.archived;
    BaseBackup base = distrusted.get() ? null : now.base;
    return new Progress(
        archived.entry(),
        archived.commit(),
        archived.moment(),
        base == null ? null : base.end().moment());
  }

  private void closeJournal() {
    if (journal != null) {
      journal.close();
      journal = null;
    }
  }

  /// Releases the lease. Call this from the thread that calls [#step].
  @Override
  public void close() {
    closeJournal();
    term = null;
    lease.release();
  }
}
