package dev.pinfold.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.lock.LockView;
import dev.pinfold.documents.lock.rules.Granule;
import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.Fingerprint;
import dev.pinfold.documents.storage.JournalReader;
import dev.pinfold.documents.storage.Recovery;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.transaction.Check;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.EngineOptions;
import dev.pinfold.documents.transaction.IndexRepair;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A document database in a directory.
///
/// ```java
/// try (Database database = Database.open(java.nio.file.Path.of("data"))) {
///   Collection pins = database.collection("pins");
///   pins.put("p1", "{\"name\": \"a\", \"peers\": {}}".getBytes(UTF_8));
///   pins.set("p1", Path.parse("peers.x.status"), "\"pinned\"".getBytes(UTF_8));
///   pins.find(Query.where("{\"name\": {\"$prefix\": \"a\"}}").limitedTo(10));
/// }
/// ```
///
/// Only one process can open a database at a time. Safe for use by many threads. Calls block, some
/// of them in native code, which blocks the carrier of a virtual thread.
public abstract class Database implements AutoCloseable {

  private final Durability durability;

  /// @param durability of writes that name none
  protected Database(Durability durability) {
    this.durability = durability;
  }

  /// What all needs that is about files, locks, or the one order of commits.
  ///
  /// @throws ProblemException `not_on_shards`
  protected abstract Engine engine();

  /// Whether its documents are spread over shards. Then other processes write to it too, and it has
  /// no files, journal or numbers of commits: what asks for those is refused as `not_on_shards`.
  public boolean isSharded() {
    return false;
  }

  /// Opens the database in `directory`, and creates it if it does not exist.
  public static Database open(Path directory) {
    return open(directory, DatabaseOptions.DEFAULT);
  }

  /// Opens the database in `directory`. One that has lost anything that was synced is refused.
  ///
  /// @throws ProblemException `directory_in_use`, `directory_unwritable`, `database_not_found`,
  ///   `format_newer`, `log_damaged` (see [#recover]), `storage_corrupt`, `disk_full`,
  ///   `storage_failed`
  public static Database open(Path directory, DatabaseOptions options) {
    return open(directory, options, 0);
  }

  /// Opens the database in `directory`, and keeps its journal for readers.
  ///
  /// @param journalBytes of the journal to keep, beyond what the database needs itself
  /// @throws ProblemException as the other
  public static Database open(Path directory, DatabaseOptions options, long journalBytes) {
    return open(directory, options, journalBytes, Clock.systemUTC());
  }

  /// Like [#open(Path, DatabaseOptions, long)], with another clock for TTL indexes.
  ///
  /// @param expiryClock the time by which documents expire; an earlier time postpones that
  public static Database open(
      Path directory, DatabaseOptions options, long journalBytes, Clock expiryClock) {
    Replica.verifyNone(directory);
    if (!options.createIfMissing()) {
      verifyIn(directory);
    }
    return new LocalDatabase(
        new Engine(
            directory,
            options.engine(),
            Clock.systemUTC(),
            new SecureRandom(),
            options.lockListener(),
            journalBytes),
        options.durability(),
        expiryClock);
  }

  private static void verifyIn(Path directory) {
    if (!isIn(directory)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND,
                  ErrorCodes.DATABASE_NOT_FOUND,
                  "no database found in " + directory)
              .with("directory", directory.toString()));
    }
  }

  /// Repairs a database that fails to open with `log_damaged`. All commits before the damage are
  /// kept, and all later ones are lost. The damaged files are renamed and remain in the directory.
  ///
  /// @throws ProblemException `database_not_found`, `directory_in_use`, or `storage_corrupt` if
  ///   files other than the log are damaged, in which case you must restore a backup
  public static Recovery recover(Path directory) {
    verifyIn(directory);
    return Store.recover(directory);
  }

  /// Returns whether `directory` contains a database, even one that is open or damaged.
  public static boolean isIn(Path directory) {
    return Store.isIn(directory);
  }

  /// Returns whether the database in `directory` has been opened with a journal for readers.
  /// Opening it without one discards the entries that they have not read.
  public static boolean keepsJournal(Path directory) {
    return Store.keepsJournal(directory);
  }

  /// The collection of that name. Its first document creates it.
  ///
  /// @throws ProblemException `invalid_collection`
  public abstract Collection collection(String name);

  /// The names of all collections, in order.
  public abstract List<String> collections();

  /// The value of a counter as of the last commit; 0 if nothing was ever added to it. Counters are
  /// numbers beside the documents, changed by [DatabaseTransaction#add].
  ///
  /// @throws ProblemException `invalid_counter`
  public abstract long counter(String name);

  /// Takes a snapshot, to be read without locks.
  public abstract ReadView readView();

  /// Returns a view for the reads of one query. On a sharded database it is cheaper than
  /// [#readView]: it takes snapshots only of the shards that it reads, and switches to a later
  /// snapshot if one of them moves.
  public ReadView queryView() {
    return readView();
  }

  /// Begins the declaration of a transaction's accesses.
  public Access access() {
    return new Access(this);
  }

  /// Runs a transaction that acquires locks as it goes. After a conflict with an older transaction
  /// the body runs again.
  public <T extends @Nullable Object> T transact(Function<DatabaseTransaction, T> body) {
    return transact("transaction", access(), durability, body);
  }

  /// Commits a batch of writes as one transaction. On shards, that takes one round trip if all the
  /// documents are on one shard and their collections have no unique index.
  ///
  /// @throws ProblemException the error of the first write that fails; nothing is written then
  public void write(WriteBatch batch) {
    Access access = access();
    batch.writes().forEach(write -> access.writes(write.collection(), write.id(), write.path()));
    transact(
        "write",
        access,
        durability,
        transaction -> {
          batch.applyTo(transaction);
          return true;
        });
  }

  /// Runs a transaction with declared accesses.
  public <T extends @Nullable Object> T transact(
      Access access, Function<DatabaseTransaction, T> body) {
    return transact("transaction", access, durability, body);
  }

  /// Runs a transaction.
  ///
  /// @param label its purpose, for lists of locks
  /// @throws ProblemException `transaction_restarted`, `lock_timeout`, and what the body throws:
  ///   nothing is written then
  public abstract <T extends @Nullable Object> T transact(
      String label, Access access, Durability wanted, Function<DatabaseTransaction, T> body);

  /// The sequence number of the last commit.
  public long sequence() {
    return engine().lastSequence();
  }

  /// Returns the sequence number of the next commit. Normally that is the last number plus one. If
  /// the database was copied, was rolled back or has lost commits, the number is much greater, so
  /// that it cannot collide with a commit that a client has already seen.
  public long nextSequence() {
    return engine().nextSequence();
  }

  /// How many commits there are behind one up to another, branches or not.
  public static long commitsBetween(long earlier, long later) {
    return Engine.commitsBetween(earlier, later);
  }

  /// Starts a new timeline in a closed database. Call this after a rollback that leaves no trace in
  /// the database's files, such as a file system snapshot rollback. Copies are detected
  /// automatically.
  public static void beginBranch(Path directory) {
    verifyIn(directory);
    Store.unsettle(directory);
  }

  /// Begins a branch in a database that nobody has open, with numbers behind those of other
  /// histories that it knows nothing of: a copy of yesterday does not know today's branches.
  ///
  /// @param known the greatest number that a commit has had in any of them
  public static void beginBranch(Path directory, long known) {
    beginBranch(directory);
    try (Engine engine =
        new Engine(
            directory, EngineOptions.DEFAULT, Clock.systemUTC(), new SecureRandom(), null, 0)) {
      engine.beginJournal(known);
    }
  }

  /// Writes now what else comes before the first commit: the change to this format, a new branch.
  ///
  /// @return the last entry of the journal, which is on the device, and of the branch that goes on
  public Envelope beginJournal() {
    engine().beginJournal(0);
    Envelope end = Objects.requireNonNull(journalEnd());
    sync();
    return end;
  }

  /// Returns whether this is the read-only database of a replica.
  public boolean isFollower() {
    return engine().follows();
  }

  /// Returns the version of the stored format.
  public int format() {
    return engine().format();
  }

  /// Upgrades the database to the newest format that all its members support. Counter arrays need
  /// this. The upgrade is permanent, and earlier releases reject the database afterwards.
  ///
  /// @return false on a follower, and on a leader whose cluster still writes format 4; nothing
  ///   changes then
  public boolean upgradeFormat() {
    return engine().upgradeFormat();
  }

  /// Repairs derived data if an earlier release may have written to the database since the last
  /// call. That reads every collection with a computed index, such as a unique MongoDB index. The
  /// pin store and the MongoDB server call this when they start. It does nothing on a follower, or
  /// on shards, whose leaders repair them.
  ///
  /// @param invalidate runs first if a repair is due, to mark the caller's own derived data as
  ///   stale
  public void repairAfterRollback(Runnable invalidate) {
    if (!isSharded() && IndexRepair.isDue(engine())) {
      invalidate.run();
      IndexRepair.run(engine(), IndexRepair.COUNTER, () -> {});
    }
  }

  /// Drops the oldest of the journal, where more is kept than was asked for. Without this call that
  /// happens every ten minutes.
  public void trimJournal() {
    engine().store().trimJournal();
  }

  /// Computes a digest of all records in a snapshot, for comparison with a replica. Writes may
  /// continue meanwhile.
  public Fingerprint fingerprint() {
    return Fingerprint.of(engine().store());
  }

  /// Reads the journal behind an entry: all that was written since, as far as it is on the device.
  /// See [dev.pinfold.documents.storage.Replay].
  ///
  /// @param after [dev.pinfold.documents.storage.Replay#last] of a checkpoint, or the last entry
  ///   that was read
  /// @throws ProblemException `journal_gone` if it is not kept: see [#open(Path, DatabaseOptions,
  ///   long)]
  public JournalReader journal(Envelope after) {
    return engine().store().journal(after);
  }

  /// The last entry of the journal; null if nothing was written since there is one.
  public @Nullable Envelope journalEnd() {
    return engine().store().lastEntry();
  }

  /// Reads the change feed: the commits after sequence number `after`, in order and without gaps.
  /// Pass 0 to start at the first retained commit.
  ///
  /// @throws ProblemException `changes_gone` if the commits after `after` are no longer retained,
  ///   or if that commit was lost or rolled back
  public List<CommittedChanges> changes(long after, int max) {
    return engine().changes(after, max);
  }

  /// Returns a reader of the commits after the last one. Unlike [#changes], it also works on
  /// shards.
  public ChangeReader changeReader() {
    return new LocalChangeReader(this, sequence());
  }

  /// Returns a reader that resumes at a [ChangeReader#position] of this database.
  ///
  /// @throws ProblemException `invalid_change_position`
  public ChangeReader changeReader(String position) {
    return LocalChangeReader.at(this, position);
  }

  /// Returns a reader that starts after the last commit before a time.
  ///
  /// @throws ProblemException `changes_gone` if the commits since then are no longer retained, or
  ///   if shards have been split or merged since then
  public ChangeReader changeReader(Instant since) {
    return LocalChangeReader.since(this, since);
  }

  /// Lists the current locks, their holders, and the waiting transactions.
  public List<LockView> locks() {
    return engine().locks().view();
  }

  /// The name of a granule's collection.
  public String collectionName(Granule granule) {
    return engine().nameOf(granule.collection());
  }

  /// Why nothing can be written until the database is opened again; null if that is not so. After a
  /// failed write, or one of a thread in the background, reads go on.
  public abstract @Nullable Problem failure();

  /// Syncs all commits, also those with weaker durability.
  public abstract void sync();

  /// Creates a checkpoint: a copy that can be opened as a database. Does not block writers.
  public void checkpoint(Path directory) {
    engine().sync();
    engine().store().checkpoint(directory);
  }

  /// Runs a body while no commit is being written. The directory then holds exactly the commits up
  /// to the sequence number that the body gets, all of them on the device. So a body that takes a
  /// file system snapshot of the directory knows its content. It has all commits acknowledged
  /// before the call, and none that begins after it.
  ///
  /// Memory tables are flushed before, while others commit. The pause itself costs a sync and the
  /// time of the body. Commits wait for it; queries and the bodies of transactions do not. A body
  /// that throws leaves nothing behind. Pauses are serialized.
  ///
  /// @param body must not write to this database, and should be short
  /// @throws ProblemException `engine_failed` if an earlier write failed, `storage_failed`,
  ///   `disk_full`, and what the body throws
  /// @throws IllegalStateException if the body writes, or pauses
  public <T extends @Nullable Object> T pause(LongFunction<T> body) {
    engine().store().flush();
    return engine().pause(body);
  }

  /// Returns the database's random id as 16 hexadecimal digits. Replicas and backups have the same
  /// id.
  public abstract String identity();

  /// Identifies the database and its timeline. Store this value with a change feed position.
  public String history() {
    Envelope end = journalEnd();
    return end == null ? identity() : identity() + "-" + Long.toHexString(end.branch());
  }

  /// The number of a collection, which tells it from a dropped one of the same name; -1 if there is
  /// none.
  public abstract int collectionNumber(String name);

  /// Checks the database for consistency, while others write; see [Check].
  ///
  /// @param files whether to read every file from the disk too, as a later start will
  /// @param progress receives the number of documents checked
  public abstract Check.Report check(boolean files, LongConsumer progress);

  /// Compacts all files, which drops overwritten versions. Blocks until that is done.
  public void compact() {
    engine().store().compact();
  }

  /// Statistics: commits, locks, the cache of blocks, and the size of each table.
  public abstract Map<String, Map<String, Long>> statistics();

  /// Returns one value of [#statistics].
  ///
  /// @throws IllegalArgumentException if no such statistic exists
  public long figure(String group, String name) {
    Map<String, Long> figures = statistics().get(group);
    Long figure = figures == null ? null : figures.get(name);
    if (figure == null) {
      throw new IllegalArgumentException("unknown statistic " + group + "." + name);
    }
    return figure;
  }

  @Override
  public abstract void close();
}
