package dev.pinfold.backup;

import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import dev.pinfold.documents.value.Portable;
import dev.pinfold.documents.value.ValueReader;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// Logical backups of the documents in any database, sharded or not. Each backup comes from one
/// read view, so it is transactionally consistent. It can be restored to a cluster with different
/// shards, or to an unsharded database.
///
/// ```
/// documents/MOMENT.N   gzip of: collection, then (id, document in the portable encoding) for each
/// moments/MOMENT       gzip of: the number of those parts, and the [Contents]; written last
/// ```
///
/// @param progress receives the number of documents processed so far
public record DocumentBackup(LongConsumer progress) {
  private static final String MOMENTS = "moments";
  private static final String PARTS = "documents";
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int PART_BYTES = 8 << 20;
  private static final int WRITTEN_AT_ONCE = 1_000;

  /// Maps a document's id to its id in a copy of the database.
  public interface Ids {
    /// Returns the id in the copy, or null to omit the document.
    ///
    /// @param numbers the collection numbers in the copy, keyed by those in the original
    @Nullable String inCopy(String collection, String id, Map<Integer, Integer> numbers);
  }

  /// The result of a backup or restore.
  public record Done(String moment, long documents) {}

  private interface Writing {
    void to(DataOutputStream out) throws IOException;
  }

  private static byte[] packed(Writing writing) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(bytes)))) {
      writing.to(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static DataInputStream unpacked(Archive archive, String name) throws IOException {
    return new DataInputStream(
        new BufferedInputStream(
            new GZIPInputStream(new ByteArrayInputStream(archive.require(name)))));
  }

  /// Returns the names of the complete backups in an archive, oldest first.
  public static List<String> moments(Archive archive) {
    return archive.list(MOMENTS).keySet().stream()
        .map(name -> name.substring(MOMENTS.length() + 1))
        .toList();
  }

  /// Reads all documents in batches.
  private long read(
      ReadView view, Contents contents, BiConsumer<String, Map<String, ValueReader>> each) {
    long done = 0;
    for (Contents.Described collection : contents.collections()) {
      try (DocumentCursor all = view.scan(collection.name(), null)) {
        for (boolean more = all.next(); more; ) {
          Map<String, ValueReader> some = new LinkedHashMap<>();
          for (long bytes = 0; more && bytes < PART_BYTES; more = all.next()) {
            some.put(all.id(), all.read());
            bytes += all.id().length() + all.read().size();
          }
          each.accept(collection.name(), some);
          done += some.size();
          progress.accept(done);
        }
      }
    }
    return done;
  }

  /// Creates a backup.
  public Done save(Database database, Archive archive, Clock clock) {
    AtomicInteger parts = new AtomicInteger();
    try (ReadView view = database.readView()) {
      String moment = NAME.format(clock.instant());
      Contents contents = Contents.of(database, view);
      long documents =
          read(
              view,
              contents,
              (collection, some) ->
                  archive.put(
                      PARTS + "/" + moment + "." + parts.getAndIncrement(),
                      packed(
                          out -> {
                            out.writeUTF(collection);
                            out.writeInt(some.size());
                            for (Map.Entry<String, ValueReader> document : some.entrySet()) {
                              byte[] portable = document.getValue().portable();
                              out.writeUTF(document.getKey());
                              out.writeInt(portable.length);
                              out.write(portable);
                            }
                          })));
      archive.put(
          MOMENTS + "/" + moment,
          packed(
              out -> {
                out.writeInt(parts.get());
                contents.write(out);
              }));
      return new Done(moment, documents);
    }
  }

  /// Deletes all but the newest `kept` backups, including older ones that were never completed.
  public static void prune(Archive archive, int kept) {
    List<String> moments = moments(archive);
    if (moments.size() >= kept) {
      String oldest = moments.get(moments.size() - kept);
      for (String folder : List.of(MOMENTS, PARTS)) {
        archive.delete(List.copyOf(archive.list(folder).headMap(folder + "/" + oldest).keySet()));
      }
    }
  }

  /// Restores a backup into a database that has no other writers. An interrupted restore can be
  /// repeated.
  ///
  /// @throws ProblemException `backup_damaged`
  public Done restore(Archive archive, String moment, Database into, Ids ids) {
    long done = 0;
    try (DataInputStream head = unpacked(archive, MOMENTS + "/" + moment)) {
      int parts = head.readInt();
      Contents contents = Contents.read(head);
      Map<Integer, Integer> numbers = contents.begin(into);
      for (int part = 0; part < parts; part++) {
        try (DataInputStream in = unpacked(archive, PARTS + "/" + moment + "." + part)) {
          String collection = in.readUTF();
          Map<String, ValueReader> some = new LinkedHashMap<>();
          for (int left = in.readInt(); left > 0; left--) {
            some.put(in.readUTF(), Portable.reader(in.readNBytes(in.readInt())));
          }
          write(into, collection, some, ids, numbers);
          done += some.size();
          progress.accept(done);
        }
      }
      contents.finish(into);
      return new Done(moment, done);
    } catch (IOException e) {
      throw Archive.damaged("cannot read " + moment + ": " + e);
    }
  }

  /// Copies documents, indexes and counters directly from another database.
  ///
  /// @return the number of documents
  public long copy(Database from, Database into, Ids ids) {
    try (ReadView view = from.readView()) {
      Contents contents = Contents.of(from, view);
      Map<Integer, Integer> numbers = contents.begin(into);
      long documents =
          read(view, contents, (collection, some) -> write(into, collection, some, ids, numbers));
      contents.finish(into);
      return documents;
    }
  }

  private static void write(
      Database into,
      String collection,
      Map<String, ValueReader> documents,
      Ids ids,
      Map<Integer, Integer> numbers) {
    Map<String, ValueReader> batch = new LinkedHashMap<>();
    documents.forEach(
        (id, document) -> {
          String placed = ids.inCopy(collection, id, numbers);
          if (placed != null) {
            batch.put(placed, document);
          }
          if (batch.size() == WRITTEN_AT_ONCE) {
            into.collection(collection).copy(batch);
            batch.clear();
          }
        });
    into.collection(collection).copy(batch);
  }
}
