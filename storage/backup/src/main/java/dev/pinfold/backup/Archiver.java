package dev.pinfold.backup;

import dev.pinfold.base.Problem;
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
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Keeps a backup of an open database. [#step] archives the journal, and is for one thread, each
/// second; [#base] copies the tables when that is due, and is for the same or for another one, so
/// that a long copy holds up no entry. Neither holds up those who write to the database.
///
/// After any failure the next call goes on where the archive ends. Where the journal behind that is
/// gone, there is a gap, and a base is due.
public final class Archiver implements AutoCloseable {

  /// Size of the entries from which a piece takes no further one.
  private static final long PIECE_BYTES_MAX = 16 << 20;

  /// A base is due when the journal behind the last has a quarter of its size, and this at least:
  /// applying entries takes far longer than copying tables.
  private static final long JOURNAL_BYTES_LEAST = 64 << 20;

  /// How an archiver works.
  ///
  /// @param writer the name of this machine, as a second writer is told it
  /// @param scratch a directory for this alone, on the file system of the database; its parent
  ///     exists
  /// @param baseEvery longest time between two bases, while there are changes
  /// @param lease how long the archive stays that of a writer that is gone
  public record Options(String writer, Path scratch, Duration baseEvery, Duration lease) {}

  /// How far the archive is.
  ///
  /// @param entry the number of the last one that it has
  /// @param commit the last one that it has
  /// @param time of that entry
  /// @param base the moment of the base that leads there; null if none does yet
  public record Progress(long entry, long commit, Instant time, @Nullable Instant base) {}

  /// A time in which this is the writer, and its pieces follow each other.
  private static final class Term {
    final long number;
    final AtomicLong bytesSinceBase = new AtomicLong();
    volatile Position archived;
    volatile @Nullable Base base;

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
  private final Lease lease;
  private final BaseCopy bases;
  private final Merging merging;
  private final AtomicBoolean distrusted = new AtomicBoolean();
  private volatile @Nullable Term term;
  private @Nullable JournalReader journal;

  /// Asks the archive nothing yet.
  ///
  /// @param database one that keeps its journal, which nobody else reads
  public Archiver(Database database, Archive archive, Options options, InstantSource clock) {
    this.database = database;
    this.archive = archive;
    this.baseEvery = options.baseEvery();
    this.clock = clock;
    this.begun = database.beginJournal();
    // A copy of a database has a branch of its own, so this is the same only after a restart.
    String holder = options.writer() + ", branch " + HexFormat.of().toHexDigits(begun.branch());
    this.lease = new Lease(archive, holder, options.lease(), clock);
    this.bases = new BaseCopy(database, archive, options.scratch(), clock);
    this.merging = new Merging(archive);
  }

  /// Archives all that was committed before the call.
  ///
  /// @throws ProblemException `backup_in_use`, `backup_of_another_database`, and those of [Archive]
  public void step() {
    long end = Objects.requireNonNull(database.journalEnd()).number();
    boolean done = false;
    try {
      Term now = leased();
      if (now.archived.entry() < end && database.failure() == null) {
        // Commits that asked for no sync.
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

  private Term leased() {
    if (!lease.isFresh()) {
      lease.take(
          () -> {
            term = null;
            archive.claim(database.identity());
          });
    }
    Term now = term;
    if (now == null) {
      closeJournal();
      now = resume();
      term = now;
    }
    return now;
  }

  /// Begins a term where the archive ends, if the journal goes on from there; else at its own end.
  private Term resume() {
    Timeline timeline = archive.timeline();
    Part last = timeline.at(Moment.NEWEST);
    long number = Math.max(lease.number(), last == null ? 0 : last.term() + 1);
    Timeline.Route route = timeline.find(Moment.NEWEST);
    if (last == null || route == null || !goesOn(last.end())) {
      return anew(number);
    }
    Term resumed = new Term(number, last.end());
    resumed.base = isWhole(route.base()) ? route.base() : null;
    resumed.bytesSinceBase.set(route.pieces().stream().mapToLong(Piece::bytes).sum());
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
    if (!Set.of("journal_gone", "journal_damaged").contains(e.problem().code())) {
      throw e;
    }
  }

  /// Archives the next entries, and says whether there were any.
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
    PackedPiece packed = PackedPiece.of(now.number, entries);
    archive.put(packed.piece().name(), packed.content());
    now.archived = packed.piece().end();
    now.bytesSinceBase.addAndGet(packed.content().length);
    if (journal != null) {
      journal.release();
    }
    // The put may have outlasted the lease, and the next writer goes on from the pieces it saw.
    if (leased() == now) {
      merging.add(packed);
    }
    return true;
  }

  /// The next entries of one branch, as many as a piece takes.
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
        // The next piece reads it again.
        closeJournal();
        break;
      }
      entries.add(next);
      bytes += next.size();
    }
    return entries;
  }

  /// Makes a base if one is due, and this is the writer.
  ///
  /// @return whether it made one
  /// @throws IOException if the scratch directory fails
  public boolean base() throws IOException {
    Term now = term;
    if (now == null || !isBaseDue(now)) {
      return false;
    }
    long behind = now.bytesSinceBase.get();
    boolean whole = distrusted.get();
    now.base = bases.make(now.number, whole);
    now.bytesSinceBase.addAndGet(-behind);
    distrusted.compareAndSet(whole, false);
    return true;
  }

  private boolean isBaseDue(Term now) {
    Base last = now.base;
    return last == null
        || distrusted.get()
        || now.bytesSinceBase.get() > Math.max(JOURNAL_BYTES_LEAST, last.bytes() / 4)
        || (now.archived.entry() > last.end().entry()
            && !clock.instant().isBefore(last.end().moment().plus(baseEvery)));
  }

  /// Looks whether all objects are there that the newest moment needs, and lets a base be due if
  /// not. For the thread of [#base].
  public void survey() {
    Term now = term;
    if (now != null) {
      long entry = now.archived.entry();
      Timeline timeline = archive.timeline();
      Timeline.Route route = timeline.find(Moment.NEWEST);
      if (route == null
          || timeline.parts().getLast().end().entry() < entry
          || !isWhole(route.base())) {
        now.base = null;
      }
    }
  }

  private boolean isWhole(Base base) {
    try {
      return bases.areThere(base.chunks(archive));
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      return false;
    }
  }

  /// Lets a base be due that relies on nothing in the archive, as that was found damaged.
  public void distrust() {
    distrusted.set(true);
  }

  /// How far the archive is; null while this is not its writer. For any thread.
  public @Nullable Progress progress() {
    Term now = term;
    if (now == null) {
      return null;
    }
    Position archived = now.archived;
    Base base = distrusted.get() ? null : now.base;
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

  /// Gives up the lease. For the thread of [#step].
  @Override
  public void close() {
    closeJournal();
    term = null;
    lease.release();
  }
}
