package dev.pinfold.backup;

import dev.pinfold.base.Disk;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.HomeLayout;
import dev.pinfold.documents.transaction.Durability;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.documents.value.ValueReader;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Restores the archive of a [LogicalArchiver] to its last restore point at or before a time. The
/// destination may be a database in a directory, or a cluster with any shards.
///
/// @param from the archive, the clock and the receiver of progress
/// @param warnings receives a message for each damaged base backup that is skipped; if null, a
///     damaged base backup is an error
public record LogicalRestoration(
    Restoration from, DocumentBackup.Ids ids, @Nullable Consumer<String> warnings) {

  private static final int WRITTEN_AT_ONCE = 1_000;

  /// The result of writing the documents, before the indexes are built.
  record Replayed(Restoration.Restored restored, Contents contents) {}

  /// Checks that a restore point exists and is unambiguous, and that the key fits. Changes nothing.
  ///
  /// @throws ProblemException `backup_missing`, `backup_incomplete`, `backup_time_ambiguous`, and
  /// the errors of [Archive]
  public void require(Moment moment) {
    from.require(
        moment,
        (segment, times) ->
            LogicalEntry.read(
                from.archive(), segment, entry -> times.accept(entry.position().time())));
  }

  /// Returns the homes of a restore point, or null if it has none. It also returns null if their
  /// record is damaged, because a restore can then use an older base backup or report the damage.
  ///
  /// @throws ProblemException as [#require] does
  public @Nullable HomeLayout homes(Moment moment) {
    require(moment);
    Timeline timeline = from.archive().timeline();
    try {
      return new Replay(complete(timeline.route(moment)), moment, timeline).contents().homes();
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      return null;
    }
  }

  /// Restores into a database that has no other writers. An interrupted restore can be repeated.
  ///
  /// @throws ProblemException `backup_missing`, `backup_incomplete`, and the errors of [Archive]
  public Restoration.Restored run(Moment moment, Database into) {
    Replayed replayed = replay(moment, into);
    replayed.contents.finish(into);
    return replayed.restored;
  }

  /// Restores into a missing or empty directory, where the database appears when it is complete.
  ///
  /// @param check may reject the database before it appears
  /// @throws ProblemException also `directory_not_empty`
  public Restoration.Restored run(Moment moment, Path directory, Consumer<Database> check)
      throws IOException {
    return Restoration.atomically(
        directory,
        work -> {
          Disk.deleteTree(work);
          try (Database into =
              Database.open(work, DatabaseOptions.DEFAULT.with(Durability.BUFFERED))) {
            Restoration.Restored restored = run(moment, into);
            into.sync();
            check.accept(into);
            return restored;
          }
        });
  }

  /// Writes the collections and documents of a restore point.
  Replayed replay(Moment moment, Database into) {
    require(moment);
    try (Hold _ = new Hold(from.archive(), from.clock())) {
      Timeline timeline = from.archive().timeline();
      Iterator<Timeline.Route> routes = timeline.routes(moment).iterator();
      while (true) {
        Timeline.Route route = complete(routes.next());
        Replay replay = new Replay(route, moment, timeline);
        try {
          return replay.into(into);
        } catch (ProblemException e) {
          if (e.problem().kind() != Problem.Kind.CORRUPT
              || !(replay.reading instanceof BaseBackup)
              || warnings == null
              || !routes.hasNext()) {
            throw Restoration.withAdvice(e, replay.reading, timeline);
          }
          // The older base backup and its journal overwrite every document that was written.
          warnings.accept(
              "skipping the base backup of "
                  + route.base().end().moment()
                  + " for an older one: "
                  + e.problem().message());
        }
      }
    }
  }

  /// Returns a route without the partial entries at its end.
  static Timeline.Route complete(Timeline.Route route) {
    List<JournalSegment> pieces = new ArrayList<>(route.pieces());
    while (!pieces.isEmpty() && LogicalEntry.isPartial(pieces.getLast().end())) {
      pieces.removeLast();
    }
    return new Timeline.Route(route.base(), pieces);
  }

  /// One attempt to follow a route.
  private final class Replay {
    private final Archive archive = from.archive();
    private final Timeline.Route route;
    private final Moment moment;
    private final Timeline timeline;
    private Part reading;
    private Position end;
    private long done;

    Replay(Timeline.Route route, Moment moment, Timeline timeline) {
      this.route = route;
      this.moment = moment;
      this.timeline = timeline;
      this.reading = route.base();
      this.end = route.base().end();
    }

    Replayed into(Database into) {
      Contents contents = contents();
      Writer writer = new Writer(into, contents);
      BaseBackup base = route.base();
      reading = base;
      List<Chunk> chunks =
          base.chunks(archive).stream()
              .filter(chunk -> chunk.file().equals(LogicalEntry.DOCUMENTS_FILE))
              .toList();
      read(
          new BufferedInputStream(new ChunkStream(archive, chunks)),
          (collection, id, document) -> {
            writer.accept(collection, id, document);
            report(document == null ? 0 : document.length);
          });
      done = base.bytes();
      for (JournalSegment segment : route.pieces()) {
        reading = segment;
        if (segment.end().entry() > end.entry()) {
          LogicalEntry.read(archive, segment, entry -> apply(entry, writer));
        }
        report(segment.bytes());
      }
      writer.flush();
      return new Replayed(
          new Restoration.Restored(
              end.commit(),
              end.moment(),
              base.end().moment(),
              end.entry() - base.end().entry(),
              timeline.isBeforeGap(end)),
          contents);
    }

    /// Finds the collections of the restore point, in the last entry that describes them.
    private Contents contents() {
      for (JournalSegment segment : route.pieces().reversed()) {
        if (segment.end().entry() <= route.base().end().entry()) {
          break;
        }
        reading = segment;
        AtomicReference<@Nullable LogicalEntry> found = new AtomicReference<>();
        LogicalEntry.read(
            archive,
            segment,
            entry -> {
              if (entry.contents().length > 0 && moment.has(entry.position())) {
                found.set(entry);
              }
            });
        LogicalEntry entry = found.get();
        if (entry != null) {
          return entry.described();
        }
      }
      reading = route.base();
      return LogicalEntry.lastOf(archive, route.base()).described();
    }

    private void apply(LogicalEntry entry, Writer writer) {
      if (entry.position().entry() > end.entry() && moment.has(entry.position())) {
        if (entry.before() != end.checksum()) {
          throw Archive.damaged("entry " + entry.position().entry() + " follows another history");
        }
        read(new ByteArrayInputStream(entry.records()), writer);
        end = entry.position();
      }
    }

    private void read(InputStream records, DocumentRecords.Visitor each) {
      try {
        DocumentRecords.read(records, each);
      } catch (IOException e) {
        throw Archive.damaged("cannot read " + reading.name() + ": " + e);
      }
    }

    private void report(long bytes) {
      long before = done;
      done += bytes;
      if (before >> 16 != done >> 16) {
        from.progress().accept(done, route.bytes());
      }
    }
  }

  /// Writes documents in batches. It skips collections that the restore point does not have.
  private final class Writer implements DocumentRecords.Visitor {
    private final Database into;
    private final Map<Integer, String> names;
    private final Map<Integer, Integer> numbers;
    private final Map<String, Map<String, byte @Nullable []>> batch = new HashMap<>();
    private int documents;
    private long bytes;

    Writer(Database into, Contents contents) {
      this.into = into;
      this.names = contents.names();
      this.numbers = contents.begin(into);
    }

    @Override
    public void accept(int collection, String id, byte @Nullable [] document) {
      String name = names.get(collection);
      String placed = name == null ? null : ids.inCopy(name, id, numbers);
      if (name == null || placed == null) {
        return;
      }
      Map<String, byte @Nullable []> own = batch.computeIfAbsent(name, _ -> new HashMap<>());
      documents -= own.size();
      byte[] replaced = own.put(placed, document);
      documents += own.size();
      bytes += (document == null ? 0 : document.length) - (replaced == null ? 0 : replaced.length);
      if (documents >= WRITTEN_AT_ONCE || bytes >= MemoryPool.batchBytes()) {
        flush();
      }
    }

    void flush() {
      batch.forEach(this::write);
      batch.clear();
      documents = 0;
      bytes = 0;
    }

    private void write(String collection, Map<String, byte @Nullable []> states) {
      Map<String, ValueReader> present = new HashMap<>();
      List<String> absent = new ArrayList<>();
      Access access = into.access();
      states.forEach(
          (id, document) -> {
            if (document == null) {
              absent.add(id);
              access.writes(collection, id);
            } else {
              present.put(id, Portable.reader(document));
            }
          });
      if (!absent.isEmpty()) {
        into.transact(
            access,
            transaction -> {
              absent.forEach(id -> transaction.delete(collection, id));
              return true;
            });
      }
      into.collection(collection).copy(present);
    }
  }
}
