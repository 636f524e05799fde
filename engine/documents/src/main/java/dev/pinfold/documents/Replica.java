package dev.pinfold.documents;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.storage.Envelope;
import dev.pinfold.documents.storage.Fingerprint;
import dev.pinfold.documents.storage.JournalEntry;
import dev.pinfold.documents.storage.Replay;
import dev.pinfold.documents.storage.Store;
import dev.pinfold.documents.transaction.Consensus;
import dev.pinfold.documents.transaction.Engine;
import dev.pinfold.documents.transaction.Following;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A replica of a database, which changes only by applying journal entries. A marker in its
/// directory makes [Database#open] reject it.
///
/// One thread applies entries; the other methods are thread-safe.
public final class Replica implements AutoCloseable {

  private static final String MARK = "REPLICA";

  private final DatabaseOptions options;
  private final Store store;
  private final Replay replay;
  private final Database reader;

  /// Opens a database as a replica.
  ///
  /// @param journalBytes of the journal to keep for readers
  /// @throws ProblemException as [Database#open] and [Replay]
  public Replica(Path directory, DatabaseOptions options, long journalBytes) {
    this.options = options;
    this.store = new Store(directory, options.engine().store(), journalBytes);
    try {
      this.replay = new Replay(store);
      this.reader = lead(new Following());
      mark(directory, true);
    } catch (RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /// Whether the database in a directory is a replica.
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(MARK));
  }

  /// Makes a replica that nobody has open a database of its own.
  ///
  /// @param prepare changes it before anybody else can open it
  public static void release(Path directory, DatabaseOptions options, Consumer<Database> prepare) {
    Engine engine =
        new Engine(directory, options.engine(), Clock.systemUTC(), new SecureRandom(), null, 0);
    try (Database own = new LocalDatabase(engine, options.durability())) {
      own.beginJournal();
      prepare.accept(own);
    }
    mark(directory, false);
  }

  private static void mark(Path directory, boolean replica) {
    try {
      if (replica) {
        Files.write(directory.resolve(MARK), new byte[0]);
      } else {
        Files.deleteIfExists(directory.resolve(MARK));
      }
      Disk.sync(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void verifyNone(Path directory) {
    if (isIn(directory)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.DATABASE_REPLICATED,
              "the database in "
                  + directory
                  + " is a replica and can be modified only through its cluster"));
    }
  }

  /// The database as far as it is applied. It runs no transaction.
  public Database reader() {
    return reader;
  }

  /// Loads the database for a leader. It is right while all entries that are applied are its own;
  /// closing it leaves the replica open.
  public Database lead(Consensus consensus) {
    return new LocalDatabase(
        new Engine(
            store,
            consensus,
            options.engine(),
            Clock.systemUTC(),
            new SecureRandom(),
            options.lockListener()),
        options.durability());
  }

  /// The last entry that it has. That is known from the same write as the entry's data.
  public Envelope last() {
    return replay.last();
  }

  /// Applies the next entry. Entries that were already applied are skipped.
  ///
  /// @throws ProblemException `journal_out_of_order` or a storage failure; the replica must then be
  ///     closed
  public void apply(JournalEntry entry) {
    if (entry.envelope().number() >= last().number() && !entry.envelope().equals(last())) {
      Following.apply(reader.engine(), entry, () -> replay.apply(entry));
    }
  }

  /// Holds this moment, until its fingerprint has been computed, once.
  public Supplier<Fingerprint> fingerprint() {
    Store.View view = store.view();
    return () -> Fingerprint.of(view);
  }

  /// Reads all files, and verifies all that is in them.
  ///
  /// @param found receives what is damaged
  public void checkFiles(Consumer<String> found) {
    store.checkFiles(found);
  }

  /// The last failure of a read; null if none has failed.
  public @Nullable ProblemException readFailure() {
    return store.readFailure();
  }

  /// Closes it. All that read and lead must have ended.
  @Override
  public void close() {
    reader.close();
    replay.close();
  }
}
