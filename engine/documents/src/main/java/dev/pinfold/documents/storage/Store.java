package dev.pinfold.documents.storage;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Owner of the RocksDB instance and of every native handle.
///
/// The store fails closed: after the first failed write every further write is rejected with that
/// first cause. The effects of the failed write are unknown, and a later success would hide it.
/// Reads remain possible.
///
/// Safe for use by many threads. Calls are native and block the carrier of a virtual thread.
public final class Store implements Tables, AutoCloseable {

  static {
    RocksDB.loadLibrary();
  }

  /// Behind the keys of all commits.
  private static final byte[] NO_CHANGE = {(byte) 0xFF};

  /// Writes between two calls of [Trash#bound].
  private static final int TRASH_BOUND_EVERY = 256;

  /// A part that is to be closed.
  private interface Part {
    void close() throws IOException, RocksDBException;
  }

  private final Path directory;
  private final long journalBytes;
  private final Deque<Part> parts = new ArrayDeque<>();
  private final RocksOptions rocks;
  private final RocksDB db;
  private final EnumMap<Table, ColumnFamilyHandle> families = new EnumMap<>(Table.class);
  private final SyncMark mark;
  private final ReadCaches caches;
  private final Object writing = new Object();
  private final ReadOptions latest;
  private final WriteOptions synced;
  private final WriteOptions buffered;

  /// Gives up rather than wait for RocksDB's threads.
  private final WriteOptions unhurried;

  private final AtomicReference<@Nullable ProblemException> firstFailure = new AtomicReference<>();
  private volatile @Nullable ProblemException readFailure;
  private volatile @Nullable Error abortedBy;
  private volatile long lastCommit;
  private volatile long backgroundErrors;
  private volatile boolean closed;

  /// Belongs to the thread that writes.
  private long writes;

  /// Opens the database in `directory`, and creates it if it does not exist.
  ///
  /// @throws ProblemException `directory_in_use`, `directory_unwritable`, `log_damaged`,
  ///   `storage_corrupt`, `disk_full`, `storage_failed`
  public Store(Path directory, StoreOptions options) {
    this(directory, options, 0);
  }

  /// Opens the database in `directory`, and creates it if it does not exist.
  ///
  /// @param journalBytes of the journal to keep for readers, beyond what the database needs itself
  /// @throws ProblemException as the other
  public Store(Path directory, StoreOptions options, long journalBytes) {
    this(directory, options, journalBytes, /* compacts= */ true);
  }

  Store(Path directory, StoreOptions options, long journalBytes, boolean compacts) {
    this.directory = directory;
    this.journalBytes = journalBytes;
    boolean opened = false;
    try {
      parts.push(lock(directory)::close);
      new DatabaseFiles(directory).prepare();
      Trash.empty(KeptLogs.folder(directory));
      parts.push(() -> Trash.empty(directory));
      this.rocks = new RocksOptions(options, journalBytes);
      parts.push(rocks::close);
      rocks.families().forEach(family -> family.getOptions().setDisableAutoCompactions(!compacts));
      List<ColumnFamilyHandle> handles = new ArrayList<>();
      this.db = RocksDB.open(rocks.database(), directory.toString(), rocks.families(), handles);
      parts.push(db::closeE);
      for (Table table : Table.values()) {
        ColumnFamilyHandle handle = handles.get(table.ordinal());
        parts.push(handle::close);
        if (handle.getID() != table.ordinal()) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.CORRUPT,
                  ErrorCodes.STORAGE_CORRUPT,
                  "table "
                      + table.familyName()
                      + " has number "
                      + handle.getID()
                      + ", expected "
                      + table.ordinal()));
        }
        families.put(table, handle);
      }
      this.mark = new SyncMark(directory, db.getLatestSequenceNumber());
      parts.push(mark::close);
      this.latest = new ReadOptions();
      parts.push(latest::close);
      this.synced = new WriteOptions().setSync(true);
      parts.push(synced::close);
      this.buffered = new WriteOptions();
      parts.push(buffered::close);
      this.unhurried = new WriteOptions().setNoSlowdown(true);
      parts.push(unhurried::close);
      this.caches = new ReadCaches(RecordCache.share(options), ReadCaches.SLOW_STEP);
      parts.push(caches::close);
      opened = true;
    } catch (RocksDBException e) {
      throw StorageFailure.opening(e, directory);
    } catch (IOException e) {
      throw StorageFailure.of(e, "open the database in " + directory);
    } finally {
      if (!opened) {
        closeParts();
      }
    }
  }

  /// Whether a directory has the files of a database, open or not, even if some are missing.
  public static boolean isIn(Path directory) {
    return CurrentManifest.isIn(directory);
  }

  /// Returns whether the database has been opened with a journal for readers.
  public static boolean keepsJournal(Path directory) {
    return Files.isDirectory(KeptLogs.folder(directory));
  }

  /// Discards the log after the point of damage, so that the database opens. Damaged files are
  /// renamed and kept.
  ///
  /// @throws ProblemException `directory_in_use`, `storage_corrupt` if more than the log is damaged
  public static Recovery recover(Path directory) {
    try (DirectoryLock _ = lock(directory)) {
      return new DatabaseFiles(directory).recover();
    } catch (IOException e) {
      throw StorageFailure.of(e, "recover the database in " + directory);
    }
  }

  /// Returns whether the database continues its previous timeline. It does not if its files are a
  /// copy, were rolled back, or may have lost unsynced commits. A client may then know of commits
  /// that no longer exist, so the next write starts a new timeline (*branch*).
  public boolean continuesHere() {
    return mark.isAtHome();
  }

  /// Notes that a branch has begun, durably.
  public void settle() {
    try {
      mark.settle();
    } catch (IOException e) {
      throw StorageFailure.of(e, "write to " + directory);
    }
  }

  /// Lets the database in a directory, which nobody has open, begin a branch.
  public static void unsettle(Path directory) {
    try {
      SyncMark.unsettle(directory);
    } catch (IOException e) {
      throw StorageFailure.of(e, "write to " + directory);
    }
  }

  /// Returns the trailer of the last journal entry, or null if the journal is empty.
  public @Nullable Envelope lastEntry() {
    try (View view = view()) {
      return lastEntry(view);
    }
  }

  static @Nullable Envelope lastEntry(View view) {
    byte[] record = view.get(Table.CATALOG, Envelope.key());
    if (record == null) {
      return null;
    }
    Envelope last = Envelope.read(record);
    try (RecordCursor changes = view.scanDown(Table.CHANGES, new byte[0], NO_CHANGE)) {
      if (changes.next()) {
        byte[] value = changes.value();
        if (last.isOfSameDatabase(value, 0, value.length)) {
          Envelope change = Envelope.read(value);
          return change.number() > last.number() ? change : last;
        }
      }
    }
    return last;
  }

  /// Reads the journal behind an entry.
  ///
  /// @throws ProblemException `journal_gone`
  public JournalReader journal(Envelope after) {
    return new JournalReader(directory, mark::sequence, this::lastEntry, after);
  }

  /// Drops the oldest of the journal where more is kept than was asked for. RocksDB itself looks
  /// every ten minutes.
  public void trimJournal() {
    KeptLogs.dropBeyond(directory, journalBytes);
  }

  private static DirectoryLock lock(Path directory) {
    try {
      Disk.makeDirectories(directory);
      return DirectoryLock.of(directory);
    } catch (IOException e) {
      throw StorageFailure.unwritable(directory, e);
    }
  }

  /// Closes all parts, the last first.
  ///
  /// @return the first failure, or null
  private @Nullable ProblemException closeParts() {
    ProblemException failure = null;
    for (Part part = parts.poll(); part != null; part = parts.poll()) {
      try {
        part.close();
      } catch (IOException e) {
        failure = failure == null ? StorageFailure.of(e, "close " + directory) : failure;
      } catch (RocksDBException e) {
        failure = failure == null ? StorageFailure.of(e, "close " + directory) : failure;
      }
    }
    return failure;
  }

  private RocksDB open() {
    if (closed) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE, ErrorCodes.DATABASE_CLOSED, "the database is closed"));
    }
    return db;
  }

  private ColumnFamilyHandle handle(Table table) {
    ColumnFamilyHandle handle = families.get(table);
    if (handle == null) {
      throw new IllegalStateException("no table " + table);
    }
    return handle;
  }

  /// Writes a batch atomically.
  ///
  /// @param sync whether it is on the device when this returns
  /// @throws ProblemException `engine_failed` after an earlier failure; else the current one
  public void write(WriteBuffer batch, boolean sync) {
    verifyWritable();
    try (WriteBatch nativeBatch = new WriteBatch(batch.toBatch())) {
      change(
          () -> caches.announce(batch), () -> open().write(sync ? synced : buffered, nativeBatch));
      lastCommit = Math.max(lastCommit, batch.lastCommit());
      if (writes++ % TRASH_BOUND_EVERY == 0) {
        rocks.boundTrash();
      }
      if (sync) {
        // One thread writes at a time, so nothing was written since.
        mark.advance(db.getLatestSequenceNumber(), lastCommit);
      }
    } catch (RocksDBException e) {
      ProblemException problem = StorageFailure.of(e, "write to " + directory);
      firstFailure.compareAndSet(null, problem);
      throw problem;
    }
  }

  private interface NativeWrite {
    void run() throws RocksDBException;
  }

  /// Runs a write after announcing it to the caches. Every change of a table must use this method.
  private void change(Runnable announce, NativeWrite write) throws RocksDBException {
    synchronized (writing) {
      boolean written = false;
      try {
        announce.run();
        write.run();
        written = true;
      } finally {
        if (!written) {
          caches.invalidate();
        }
        caches.finish();
      }
    }
  }

  /// Verifies that no write has failed.
  ///
  /// @throws ProblemException `engine_failed`
  public void verifyWritable() {
    ProblemException earlier = recordedFailure();
    if (earlier != null) {
      throw refused(earlier);
    }
  }

  /// Rejects all further writes because an error has interrupted a commit. Allocates no memory.
  public void abort(Error cause) {
    if (abortedBy == null) {
      abortedBy = cause;
    }
  }

  private @Nullable ProblemException recordedFailure() {
    Error cause = abortedBy;
    if (cause != null && firstFailure.get() == null) {
      Problem problem =
          Problem.of(
                  Problem.Kind.INTERNAL,
                  ErrorCodes.COMMIT_ABORTED,
                  "a fatal error interrupted a commit")
              .with("error", cause.toString());
      firstFailure.compareAndSet(null, new ProblemException(problem, cause));
    }
    return firstFailure.get();
  }

  private static ProblemException refused(ProblemException first) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.UNAVAILABLE,
                ErrorCodes.ENGINE_FAILED,
                "writes are rejected because an earlier write failed: "
                    + first.problem().message()
                    + ". Fix the cause, then reopen the database")
            .with("cause", first.problem().code()),
        first);
  }

  /// Why nothing can be written until the database is opened again; null if that is not so.
  ///
  /// RocksDB's threads fail where nobody waits for them. It counts that, and refuses writes if it
  /// cannot go on, which a write of nothing shows.
  public @Nullable ProblemException failure() {
    if (recordedFailure() == null && !closed) {
      try (WriteBatch nothing = new WriteBatch()) {
        long errors = db.getLongProperty("rocksdb.background-errors");
        if (errors > backgroundErrors) {
          db.write(unhurried, nothing);
          backgroundErrors = errors;
        }
      } catch (RocksDBException e) {
        Status status = e.getStatus();
        if (status == null || status.getCode() != Status.Code.Incomplete) {
          firstFailure.compareAndSet(null, StorageFailure.of(e, "write to " + directory));
        }
      }
    }
    return firstFailure.get();
  }

  /// Syncs everything written so far.
  public void sync() {
    long commit = lastCommit;
    try {
      long sequence = open().getLatestSequenceNumber();
      db.flushWal(true);
      mark.advance(sequence, commit);
    } catch (RocksDBException e) {
      ProblemException problem = StorageFailure.of(e, "sync " + directory);
      firstFailure.compareAndSet(null, problem);
      throw problem;
    }
  }

  @Override
  public byte @Nullable [] get(Table table, byte[] key) {
    return get(table, latest, caches.version(), key);
  }

  private byte @Nullable [] get(Table table, ReadOptions options, long version, byte[] key) {
    byte[] cached = caches.records.get(table, key, version);
    if (cached != null) {
      return RecordCache.recordOf(cached);
    }
    try {
      byte[] value = open().get(handle(table), options, key);
      if (RecordCache.covers(table)) {
        caches.records.fill(table, key, value, version);
      }
      return value;
    } catch (RocksDBException e) {
      throw unread(e);
    }
  }

  private ProblemException unread(RocksDBException e) {
    ProblemException problem = StorageFailure.of(e, "read from " + directory);
    readFailure = problem;
    return problem;
  }

  /// The last failure of a read; null if none has failed.
  public @Nullable ProblemException readFailure() {
    return readFailure;
  }

  /// The latest committed document records. Each call reads its own snapshot.
  public Records documents() {
    return new Records() {
      @Override
      public byte @Nullable [] get(byte[] key) {
        return Store.this.get(Table.DOCUMENTS, key);
      }

      @Override
      public RecordCursor scan(byte[] from, byte[] to) {
        return Store.this.scan(Table.DOCUMENTS, from, to);
      }
    };
  }

  /// Several of them, null for missing ones. Cheaper than one by one.
  public List<byte @Nullable []> documents(List<byte[]> keys) {
    return documents(latest, caches.version(), keys);
  }

  private List<byte @Nullable []> documents(ReadOptions options, long version, List<byte[]> keys) {
    List<byte @Nullable []> records = new ArrayList<>(keys.size());
    List<byte[]> missed = new ArrayList<>();
    int[] positions = new int[keys.size()];
    for (byte[] key : keys) {
      byte[] cached = caches.records.get(Table.DOCUMENTS, key, version);
      if (cached == null) {
        positions[missed.size()] = records.size();
        missed.add(key);
      }
      records.add(cached == null ? null : RecordCache.recordOf(cached));
    }
    if (missed.isEmpty()) {
      return records;
    }
    List<ColumnFamilyHandle> tables = Collections.nCopies(missed.size(), handle(Table.DOCUMENTS));
    try {
      List<byte[]> read = open().multiGetAsList(options, tables, missed);
      for (int i = 0; i < missed.size(); i++) {
        records.set(positions[i], read.get(i));
        caches.records.fill(Table.DOCUMENTS, missed.get(i), read.get(i), version);
      }
      return records;
    } catch (RocksDBException e) {
      throw unread(e);
    }
  }

  /// Scans a snapshot of a table, taken now.
  @Override
  public RecordCursor scan(Table table, byte[] from, byte[] to) {
    return cursor(table, UnaryOperator.identity(), from, to, /* descending= */ false);
  }

  /// Scans in descending order, from the greatest key below `to` down to `from`.
  public RecordCursor scanDown(Table table, byte[] from, byte[] to) {
    return cursor(table, UnaryOperator.identity(), from, to, /* descending= */ true);
  }

  /// Takes a snapshot of all tables.
  public View view() {
    return new View();
  }

  /// A snapshot of all tables. It keeps overwritten versions from being dropped, so it should be
  /// short-lived. Safe for use by many threads; closing it twice does nothing.
  public final class View implements Records, Tables, AutoCloseable {
    // The snapshot must be taken second, so that it contains this version.
    private final long version = caches.version();
    private final Snapshot moment = open().getSnapshot();
    private final ReadOptions options = new ReadOptions().setSnapshot(moment);
    private boolean released;

    @Override
    public byte @Nullable [] get(byte[] key) {
      return Store.this.get(Table.DOCUMENTS, options, version, key);
    }

    @Override
    public byte @Nullable [] get(Table table, byte[] key) {
      return Store.this.get(table, options, version, key);
    }

    /// Reads several document records, null for missing ones. Cheaper than one by one.
    public List<byte @Nullable []> get(List<byte[]> keys) {
      return documents(options, version, keys);
    }

    @Override
    public RecordCursor scan(byte[] from, byte[] to) {
      return scan(Table.DOCUMENTS, from, to);
    }

    @Override
    public RecordCursor scan(Table table, byte[] from, byte[] to) {
      return range(table, from, to, /* descending= */ false);
    }

    /// Scans documents without keeping their blocks, which would push all others out of the cache.
    public RecordCursor scanUncached(byte[] from, byte[] to) {
      return cursor(
          Table.DOCUMENTS,
          read -> read.setSnapshot(moment).setFillCache(false),
          from,
          to,
          /* descending= */ false);
    }

    /// Scans in descending order, from the greatest key below `to` down to `from`.
    public RecordCursor scanDown(Table table, byte[] from, byte[] to) {
      return range(table, from, to, /* descending= */ true);
    }

    private RecordCursor range(Table table, byte[] from, byte[] to, boolean descending) {
      CachingCursor.Source source =
          (low, high, down) -> cursor(table, read -> read.setSnapshot(moment), low, high, down);
      return table == Table.INDEXES
          ? new CachingCursor(caches, version, source, from, to, descending)
          : source.scan(from, to, descending);
    }

    @Override
    public synchronized void close() {
      if (!released) {
        released = true;
        options.close();
        if (!closed) {
          db.releaseSnapshot(moment);
        }
      }
    }
  }

  private RecordCursor cursor(
      Table table,
      UnaryOperator<ReadOptions> configure,
      byte[] from,
      byte[] to,
      boolean descending) {
    RocksDB open = open();
    return new RocksCursor(
        options -> open.newIterator(handle(table), configure.apply(options)),
        from,
        to,
        descending,
        this::unread);
  }

  /// Creates a checkpoint in `target`, which must not exist: by hard links on the same file system,
  /// else by copying. Does not block writers.
  public void checkpoint(Path target) {
    if (Files.exists(target)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.CHECKPOINT_EXISTS,
              "the checkpoint directory " + target + " already exists; choose a new directory"));
    }
    try (Checkpoint checkpoint = Checkpoint.create(open())) {
      byte[] reached = mark.content();
      // RocksDB creates its directory with the default permissions, so it works in a private one.
      Path staging = target.resolveSibling(target.getFileName() + ".tmp");
      Path made = staging.resolve("checkpoint");
      Disk.deleteTree(staging);
      Disk.makeDirectory(staging);
      try {
        checkpoint.createCheckpoint(made.toString());
        Files.write(made.resolve(SyncMark.NAME), reached);
        Disk.restrict(made);
        Files.move(made, target, StandardCopyOption.ATOMIC_MOVE);
        Disk.sync(target.resolve(".."));
      } finally {
        Disk.deleteTree(staging);
      }
    } catch (RocksDBException e) {
      throw StorageFailure.of(e, "create a checkpoint in " + target);
    } catch (IOException e) {
      throw StorageFailure.of(e, "create a checkpoint in " + target);
    }
  }

  /// Reads all files from the disk, and verifies all that is in them.
  ///
  /// @param found receives what is damaged
  public void checkFiles(Consumer<String> found) {
    checkFiles(found, () -> {});
  }

  void checkFiles(Consumer<String> found, Runnable afterTable) {
    try {
      new DatabaseFiles(directory).check(open(), found, afterTable);
    } catch (RocksDBException e) {
      throw StorageFailure.of(e, "check the files in " + directory);
    } catch (IOException e) {
      throw StorageFailure.of(e, "check the files in " + directory);
    }
  }

  /// Flushes memory tables to files, which shortens the replay when the database, or a copy of it,
  /// is opened. Does not block writers.
  public void flush() {
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      open().flush(flush, List.copyOf(families.values()));
    } catch (RocksDBException e) {
      throw StorageFailure.of(e, "flush " + directory);
    }
  }

  /// A writer of files for [#ingest].
  ///
  /// @param stem what their names begin with
  public TableWriter writer(Table table, Path stem) {
    return new TableWriter(stem, rocks.ofTable(table));
  }

  /// Moves files into a table, outside of the journal. Nobody writes meanwhile.
  ///
  /// @param files of [#writer]s, whose keys do not overlap
  public void ingest(Table table, List<Path> files) {
    if (files.isEmpty()) {
      return;
    }
    // They may take a number of RocksDB's, which within a log would look like a lost write.
    flush();
    try (IngestExternalFileOptions moving = new IngestExternalFileOptions().setMoveFiles(true)) {
      List<String> names = files.stream().map(Path::toString).toList();
      change(caches::invalidate, () -> open().ingestExternalFile(handle(table), names, moving));
    } catch (RocksDBException e) {
      throw StorageFailure.of(e, "ingest files into " + directory);
    }
  }

  /// Flushes memory tables and compacts all files. Blocks until that is done.
  public void compact() {
    flush();
    try (CompactRangeOptions all =
        new CompactRangeOptions()
            // Also rewrites files that need no merging, so that they get the compression of the
            // last level.
            .setBottommostLevelCompaction(
                CompactRangeOptions.BottommostLevelCompaction.kForceOptimized)) {
      for (ColumnFamilyHandle handle : families.values()) {
        open().compactRange(handle, null, null, all);
      }
    } catch (RocksDBException e) {
      throw StorageFailure.of(e, "compact " + directory);
    }
  }

  /// Approximate size of a key range, for comparison with other ranges of the table. Reads the
  /// index of blocks, not the blocks.
  public long sizeBetween(Table table, byte[] from, byte[] to) {
    try (Slice start = new Slice(from);
        Slice end = new Slice(to)) {
      return open()
          .getApproximateSizes(
              handle(table),
              List.of(new Range(start, end)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    }
  }

  /// Returns the block cache's statistics by name.
  public Map<String, Long> cacheFigures() {
    open();
    return rocks.cache();
  }

  /// Statistics of a table by name: files, bytes on disk, estimated records, memory.
  public Map<String, Long> figures(Table table) {
    Map<String, Long> figures = new LinkedHashMap<>();
    try {
      for (String[] property :
          new String[][] {
            {"records", "rocksdb.estimate-num-keys"},
            {"bytes_on_disk", "rocksdb.total-sst-files-size"},
            {"bytes_live", "rocksdb.estimate-live-data-size"},
            {"bytes_in_memory", "rocksdb.cur-size-all-mem-tables"},
            {"bytes_to_compact", "rocksdb.estimate-pending-compaction-bytes"}
          }) {
        figures.put(property[0], open().getLongProperty(handle(table), property[1]));
      }
    } catch (RocksDBException e) {
      throw StorageFailure.of(e, "read the statistics of " + directory);
    }
    return figures;
  }

  public Path directory() {
    return directory;
  }

  /// Closes the database. Readers and writers must have ended. Everything written is kept.
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    ProblemException failure = null;
    try {
      db.syncWal();
      mark.advance(db.getLatestSequenceNumber(), lastCommit);
      mark.complete();
    } catch (RocksDBException e) {
      // The sync may fail after a failed write, as on a full disk. The files must be released all
      // the same.
      failure = StorageFailure.of(e, "close " + directory);
    }
    ProblemException second = closeParts();
    if (failure != null || second != null) {
      throw failure != null ? failure : second;
    }
  }
}
