package dev.pinfold.documents.storage;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads the synced journal entries of an open database in order. The journal is RocksDB's
/// write-ahead log; logs that were already flushed are retained for readers, up to a size limit.
///
/// RocksDB's own log reader silently skips gaps. This reader knows which entry must come next and
/// fails instead.
///
/// Used by one thread, concurrently with writers.
public final class JournalReader implements AutoCloseable {

  private final Path directory;
  private final LongSupplier synced;
  private final Supplier<@Nullable Envelope> end;
  private Envelope last;

  /// The log that is being read, and how far it was.
  private long log;

  private long place;
  private @Nullable LogReader in;

  /// Whether the last read ended at an entry that is not synced yet, and not at the log's end.
  private boolean waiting;

  /// Creates a reader that starts after a given entry.
  ///
  /// @param synced RocksDB's sequence number of the last synced write
  /// @param end the database's last entry, synced or not; null if the journal is empty
  /// @param after the entry after which to start
  /// @throws ProblemException `journal_gone`
  JournalReader(
      Path directory, LongSupplier synced, Supplier<@Nullable Envelope> end, Envelope after) {
    this.directory = directory;
    this.synced = synced;
    this.end = end;
    this.last = after;
    this.log = begin();
  }

  /// The log that has the next entry, or will have it.
  private long begin() {
    // First: what is written from now on is in the logs that are listed, or in later ones.
    Envelope written = end.get();
    if (written == null || written.number() < last.number()) {
      throw gone();
    }
    NavigableMap<Long, Path> logs = logs();
    for (long number : logs.descendingKeySet()) {
      log = number;
      JournalEntry first = firstOfLog();
      if (first != null && first.envelope().number() <= last.number() + 1) {
        return number;
      }
    }
    // All that was written is in tables, and its log is gone.
    if (last.isSame(written) && !logs.isEmpty()) {
      return logs.firstKey();
    }
    throw gone();
  }

  /// The first entry of this log, also one that is not synced. The next read begins with it.
  private @Nullable JournalEntry firstOfLog() {
    JournalEntry first = read(Long.MAX_VALUE);
    rewind();
    place = 0;
    return first;
  }

  private NavigableMap<Long, Path> logs() {
    NavigableMap<Long, Path> logs = new TreeMap<>();
    // A log moves from the first directory to the second.
    for (Path at : new Path[] {directory, KeptLogs.folder(directory)}) {
      try {
        LogSurvey.logs(at, 0).forEach(file -> logs.put(LogSurvey.number(file), file));
      } catch (NoSuchFileException _) {
        // None was kept yet.
      } catch (IOException e) {
        throw failed(e);
      }
    }
    return logs;
  }

  /// The entry that was read last.
  public Envelope last() {
    return last;
  }

  /// Reads the next entry.
  ///
  /// @return null if no further entry is available yet
  /// @throws ProblemException `journal_gone` if the entry is no longer retained or another timeline
  ///     has replaced the one being read; `journal_newer`, `journal_damaged`
  public @Nullable JournalEntry next() {
    long limit = synced.getAsLong();
    while (true) {
      JournalEntry entry = read(limit);
      if (entry == null) {
        // A log is complete when the next one is there: what was added meanwhile is read first.
        Long next = logs().higherKey(log);
        entry = next == null ? null : read(limit);
        if (entry == null && next != null && !waiting) {
          rewind();
          log = next;
          place = 0;
          continue;
        }
      }
      if (entry == null) {
        rewind();
        if (place == 0 && !goesOn()) {
          throw gone();
        }
        return null;
      }
      Envelope found = entry.envelope();
      if (found.number() > last.number()) {
        if (!found.follows(last)) {
          throw gone();
        }
        last = found;
        return entry;
      }
      if (found.number() == last.number() && !found.isSame(last)) {
        throw gone();
      }
    }
  }

  /// Deletes the logs that were read completely. Call this only if the database has no other
  /// reader.
  public void release() {
    KeptLogs.dropBefore(directory, log);
  }

  /// Whether a log of which nothing was read can have the next entry: those between it and the last
  /// one may have been dropped.
  private boolean goesOn() {
    Envelope written = end.get();
    JournalEntry first = firstOfLog();
    return first != null
        ? first.envelope().number() <= last.number() + 1
        : written == null || written.number() <= last.number();
  }

  /// The next entry in this log.
  ///
  /// @param limit RocksDB's number of the last write that counts
  private @Nullable JournalEntry read(long limit) {
    waiting = false;
    try {
      if (in == null) {
        in = open();
      }
      while (in != null && in.next()) {
        Bytes head = new Bytes(in.record(), in.length());
        long first = head.fixed(Long.BYTES);
        long writes = head.fixed(Integer.BYTES);
        if (writes > 0 && first + writes - 1 > limit) {
          waiting = true;
          rewind();
          return null;
        }
        place = in.end();
        JournalEntry entry = JournalEntry.logged(in.record(), in.length(), last);
        if (entry != null) {
          return entry;
        }
      }
      rewind();
      return null;
    } catch (IOException e) {
      throw failed(e);
    }
  }

  private @Nullable LogReader open() throws IOException {
    for (Path at : new Path[] {directory, KeptLogs.folder(directory)}) {
      try {
        return new LogReader(at.resolve(String.format("%06d.log", log)), place);
      } catch (NoSuchFileException | FileNotFoundException _) {
        // It is in the other directory, or was dropped.
      }
    }
    return null;
  }

  /// Makes the next read reopen the log and start after the last entry.
  private void rewind() {
    close();
    in = null;
  }

  private ProblemException gone() {
    return new ProblemException(
        Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.JOURNAL_GONE,
                "the journal after entry "
                    + last.number()
                    + " is no longer available; start from a new checkpoint")
            .with("entry", last.number()));
  }

  private ProblemException failed(IOException e) {
    return StorageFailure.of(e, "read the journal in " + directory);
  }

  @Override
  public void close() {
    if (in != null) {
      try {
        in.close();
      } catch (IOException e) {
        throw failed(e);
      }
    }
  }
}
