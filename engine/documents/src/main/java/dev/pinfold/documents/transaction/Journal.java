package dev.pinfold.documents.transaction;

import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.Envelope.Kind;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.storage.Table;
import dev.pinfold.documents.storage.WriteBuffer;
import dev.pinfold.documents.transaction.Branches.Branch;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Appends entries to the journal. Every write to a database is part of an entry.
///
/// Opening a database writes nothing. Entries that upgrade the format or start a new timeline are
/// written just before the first regular entry.
///
/// Used by the group commit leader. The list of timelines is thread-safe.
final class Journal {

  private static final CompletableFuture<?> WRITTEN = CompletableFuture.completedFuture(true);

  private final Store store;
  private final @Nullable Consensus consensus;
  private final ArrayDeque<CompletableFuture<?>> underWay = new ArrayDeque<>();
  private final Catalog catalog;
  private final byte[] hashKey;
  private volatile Branches branches;
  private CompletableFuture<?> newest = WRITTEN;
  private Envelope last;

  private boolean formatDue;
  private volatile int format;
  private volatile boolean verified;
  private @Nullable Branch due;

  /// Continues the journal after its last entry.
  ///
  /// @param consensus null if the database is not replicated
  /// @param hashKey the key of the slot hash
  /// @param before the trailer of the last entry; null if the journal is empty
  /// @param lastCommit the last commit in the database
  Journal(
      Store store,
      @Nullable Consensus consensus,
      Catalog catalog,
      byte[] hashKey,
      long database,
      @Nullable Envelope before,
      long lastCommit,
      RandomGenerator random) {
    this.store = store;
    this.consensus = consensus;
    this.catalog = catalog;
    this.hashKey = hashKey;
    this.last = before == null ? Envelope.beforeFirst(database, lastCommit) : before;
    this.formatDue =
        catalog.format() < Catalog.FORMAT
            && (consensus == null || consensus.format() >= Catalog.FORMAT);
    this.format = catalog.format();
    this.verified = last.isVerified();
    Branches known = catalog.branches();
    if (before == null) {
      due = new Branch(random.nextLong(), lastCommit + 1, lastCommit, 0);
    } else if (consensus == null && !store.continuesHere()) {
      // Not on a replica: what that has lost, its log brings back.
      long first = known.next(lastCommit) + Branches.GAP;
      due = new Branch(random.nextLong(), first, lastCommit, 0);
    }
    this.branches = due == null ? known : known.and(due);
  }

  /// The branches, with the one that the next commit begins.
  Branches branches() {
    return branches;
  }

  /// Makes the pending timeline also start far above a commit of another timeline.
  void avoid(long commit) {
    if (due != null && commit >= due.first() - 1) {
      long first = due.first() + Branches.GAP * ((commit - due.first() + 1) / Branches.GAP + 2);
      due = new Branch(due.id(), first, due.before(), 0);
      branches = catalog.branches().and(due);
    }
  }

  /// Whether entries can be added at once.
  boolean isBegun() {
    return !formatDue && due == null;
  }

  /// Writes what has to stand before the next entry, if anything has to.
  void begin(long time) {
    if (formatDue) {
      writeFormat(Catalog.FORMAT, time);
      formatDue = false;
    }
    if (due != null) {
      WriteBuffer branch = new WriteBuffer();
      catalog.putBranch(branch, due, time);
      last = branch.end(next(Kind.BRANCH, due.first(), due.first() - 1, time).in(due.id()));
      store.write(branch, true);
      store.settle();
      due = null;
    }
  }

  /// Writes the entry that upgrades the database to a newer format. On a copy, the entry
  /// belongs to the copy's own timeline.
  void upgrade(int format, long time) {
    begin(time);
    writeFormat(format, time);
  }

  int format() {
    return format;
  }

  boolean isVerified() {
    return verified;
  }

  /// Marks all later entries as [verified][Envelope#isVerified]. Any thread may call this.
  void markVerified() {
    verified = true;
  }

  /// Writes an entry that consists of its envelope.
  void writeEmpty(long time) {
    begin(time);
    await(write(end(new WriteBuffer(), Kind.HOUSEKEEPING, time), true));
  }

  private Envelope next(Kind kind, long firstCommit, long lastCommit, long time) {
    Envelope next = last.next(kind, firstCommit, lastCommit, time);
    return verified ? next.asVerified() : next;
  }

  private void writeFormat(int format, long time) {
    WriteBuffer entry = new WriteBuffer();
    catalog.putFormat(entry, format, hashKey);
    await(write(end(entry, Kind.FORMAT, time), true));
    this.format = format;
  }

  /// Ends an entry that has no commits, and is written next: after a failure nothing is any more.
  WriteBuffer end(WriteBuffer entry, Kind kind, long time) {
    last = entry.end(next(kind, last.last() + 1, last.last(), time));
    return entry;
  }

  /// Ends an entry with commits, which is written next.
  ///
  /// @param lastCommit in it
  /// @param change the record of that
  void end(WriteBuffer entry, long first, long lastCommit, byte[] change, long time) {
    Envelope next = next(Kind.COMMITS, first, lastCommit, time);
    last = entry.end(Table.CHANGES, ChangeRecord.key(lastCommit), change, next);
  }

  /// Writes an entry, or proposes it.
  ///
  /// @return what completes when the database has it
  CompletableFuture<?> write(WriteBuffer entry, boolean sync) {
    if (consensus == null) {
      store.write(entry, sync);
      return WRITTEN;
    }
    newest = consensus.propose(entry.toEntry());
    underWay.add(newest);
    return newest;
  }

  /// Waits until another entry may be in flight. Its commit group keeps growing meanwhile.
  ///
  /// @return whether it had to wait
  boolean awaitRoom() {
    boolean waited = false;
    while (consensus != null && underWay.size() >= consensus.underWayMax()) {
      CompletableFuture<?> oldest = underWay.remove();
      waited |= !oldest.isDone();
      // A failure is reported to the entry's own group, and all later groups fail too.
      oldest.handle((_, _) -> true).join();
    }
    return waited;
  }

  /// Waits until the database has all entries.
  void drain() {
    await(newest);
  }

  /// Waits for an entry, also if the thread is interrupted.
  static void await(CompletableFuture<?> written) {
    try {
      written.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
