package dev.pinfold.documents.storage;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.nio.file.Path;
import java.util.function.Consumer;

/// Applies a database's journal to a copy, entry by entry. After each entry, every table of the
/// copy equals that of the original at the same point.
///
/// Opening the copy as a database and writing to it starts a new timeline.
///
/// Not thread-safe.
public final class Replay implements AutoCloseable {

  private final Store store;
  private volatile Envelope last;

  /// Opens the copy.
  ///
  /// @throws ProblemException as [Store]; `journal_missing` if it is of before there was a journal
  public Replay(Path copy, StoreOptions options) {
    this(new Store(copy, options));
  }

  /// Takes over a copy that is open.
  public Replay(Store store) {
    this.store = store;
    Envelope found = store.lastEntry();
    if (found == null) {
      store.close();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.JOURNAL_MISSING,
              "the database in "
                  + store.directory()
                  + " has no journal, because it was last written by an older version"));
    }
    this.last = found;
  }

  /// The last entry that the copy has.
  public Envelope last() {
    return last;
  }

  /// Applies the next entry. It is on the device when this is closed.
  ///
  /// @throws ProblemException `journal_out_of_order` if it is not the next one; nothing is changed
  ///     then
  public void apply(JournalEntry entry) {
    if (!entry.envelope().follows(last)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.JOURNAL_OUT_OF_ORDER,
                  "entry "
                      + entry.envelope().number()
                      + " of the journal does not follow entry "
                      + last.number()
                      + ", the last entry of this database")
              .with("entry", entry.envelope().number())
              .with("last", last.number()));
    }
    store.write(entry.writes(), false);
    last = entry.envelope();
  }

  /// The fingerprint of the copy as it is now.
  public Fingerprint fingerprint() {
    return Fingerprint.of(store);
  }

  /// Reads all files of the copy, and verifies all that is in them.
  ///
  /// @param found receives what is damaged
  public void checkFiles(Consumer<String> found) {
    store.checkFiles(found);
  }

  /// Verifies all files of a copy without compacting it, and returns its last entry.
  ///
  /// @param found receives a description of each damaged file
  /// @param afterTable runs after each table file, for example to throttle the reads
  public static Envelope verify(
      Path copy, StoreOptions options, Consumer<String> found, Runnable afterTable) {
    try (Replay opened = new Replay(new Store(copy, options, 0, /* compacts= */ false))) {
      opened.store.checkFiles(found, afterTable);
      return opened.last;
    }
  }

  /// Writes what was applied to tables, so that opening the copy does not apply it again.
  public void flush() {
    store.flush();
  }

  @Override
  public void close() {
    store.close();
  }
}
