package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes a base backup for a logical archive. No read view of a cluster lasts long enough for that,
/// so it scans the documents while they change, and appends the journal entries of that period. The
/// result is exactly the state at the last of those entries.
///
/// @param checkpoint archives a new restore point and returns it; throws once the term has ended
record LogicalBaseWriter(
    Database database,
    Archive archive,
    long term,
    Supplier<LogicalEntry> checkpoint,
    InstantSource clock) {

  /// The amount that one view reads. A view keeps old versions of documents on disk.
  private static final int VIEW_BYTES = 64 << 20;

  /// The number of consecutive failures after which a scan gives up.
  private static final int ATTEMPTS = 10;

  BaseBackup make() {
    try (Hold _ = new Hold(archive, clock)) {
      LogicalEntry first = persistently(checkpoint);
      ChunkWriter upload = new ChunkWriter(archive, LogicalEntry.DOCUMENTS_FILE);
      for (Contents.Described collection : first.described().collections()) {
        Scan scan = new Scan(collection, upload);
        while (persistently(scan::more)) {
          Archive.stopIfInterrupted();
        }
      }
      LogicalEntry last = persistently(checkpoint);
      appendJournal(first.position(), last.position(), upload);
      upload.next(LogicalEntry.ENTRY_FILE);
      upload.add(last.encode());
      upload.flush();
      BaseBackup base = new BaseBackup(term, last.position(), upload.bytes());
      archive.put(base.name(), upload.list());
      return base;
    }
  }

  /// Repeats a step while shards are unavailable, so that a failover does not discard a long scan.
  private static <T> T persistently(Supplier<T> step) {
    for (int attempt = 1; ; attempt++) {
      try {
        return step.get();
      } catch (ProblemException e) {
        if (attempt == ATTEMPTS
            || !(DocumentCut.isTransient(e)
                || e.problem().code().equals(ErrorCodes.SHARD_UNAVAILABLE))) {
          throw e;
        }
      }
    }
  }

  /// The scan of one collection, which may be renamed or dropped meanwhile.
  private final class Scan {
    private final Contents.Described collection;
    private final ChunkWriter upload;
    private final DocumentRecords records = new DocumentRecords();
    private String name;
    private @Nullable String after;

    Scan(Contents.Described collection, ChunkWriter upload) {
      this.collection = collection;
      this.upload = upload;
      this.name = collection.name();
    }

    /// Uploads the next documents, and returns whether any may remain.
    boolean more() {
      if (!hasName()) {
        String now =
            new Contents(Contents.describe(database), Map.of()).names().get(collection.number());
        if (now == null) {
          return false;
        }
        name = now;
      }
      try (ReadView view = database.readView();
          DocumentCursor all = view.scan(name, after)) {
        if (!hasName()) {
          throw DocumentCut.catalogChanged();
        }
        for (long bytes = 0; bytes < VIEW_BYTES; ) {
          if (!all.next()) {
            return false;
          }
          records.add(collection.number(), all.id(), all.read());
          bytes += records.size();
          upload.add(records.take());
          after = all.id();
        }
        return true;
      }
    }

    private boolean hasName() {
      return database.collectionNumber(name) == collection.number();
    }
  }

  private void appendJournal(Position from, Position to, ChunkWriter upload) {
    AtomicLong reached = new AtomicLong(from.entry());
    for (Part part : archive.timeline().parts()) {
      if (part instanceof JournalSegment segment
          && segment.term() == term
          && segment.end().entry() > from.entry()
          && segment.first() <= to.entry()) {
        LogicalEntry.read(
            archive,
            segment,
            entry -> {
              long number = entry.position().entry();
              if (number <= to.entry() && reached.compareAndSet(number - 1, number)) {
                upload.add(entry.records());
              }
            });
      }
    }
    if (reached.get() != to.entry()) {
      throw Archive.damaged("journal segments were deleted while a base backup was in progress");
    }
  }
}
