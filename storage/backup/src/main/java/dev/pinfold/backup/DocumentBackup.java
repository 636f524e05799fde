package dev.pinfold.backup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.HomeLayout;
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
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/// Logical backups of the documents in any database, sharded or not. Each backup comes from one
/// read view, so it is transactionally consistent. It can be restored to a cluster with different
/// shards, or to an unsharded database.
///
/// ```
/// documents/MOMENT.N   gzip of: collection, then (id, document in the portable encoding) for each
/// moments/MOMENT       gzip of: the number of those parts, the [Contents], the database's id and
///                      the number of documents; written last
/// ```
///
/// Earlier releases neither write nor read the last two fields. The archive's own database id is
/// not used, because the same location may hold the continuous backup of another database.
///
/// @param progress receives the number of documents processed so far
public record DocumentBackup(LongConsumer progress) {
  private static final String MOMENTS = "moments";
  private static final String PARTS = "documents";
  private static final DateTimeFormatter NAME =
      DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssSSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final Pattern NAMED = Pattern.compile("\\d{8}T\\d{9}Z");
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

  /// A complete backup in an archive.
  ///
  /// @param database the id of the database that it was made from; null if an earlier release wrote
  ///     it or if it is damaged
  /// @param documents the number of documents; null if the id is unknown
  /// @param damaged whether its metadata is unreadable
  public record Saved(
      String name, @Nullable String database, @Nullable Long documents, boolean damaged) {}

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

  /// Describes the complete backups in an archive, oldest first. Reads one object for each.
  public static List<Saved> list(Archive archive) {
    return moments(archive).stream().map(name -> describe(archive, name)).toList();
  }

  /// Returns the homes in a backup, or null if it has none or if [#list] reports it as damaged.
  public static @Nullable HomeLayout homes(Archive archive, String moment) {
    if (describe(archive, moment).damaged()) {
      return null;
    }
    try (DataInputStream head = unpacked(archive, MOMENTS + "/" + moment)) {
      head.readInt();
      return Contents.read(head).homes();
    } catch (IOException e) {
      throw Archive.damaged("cannot read " + moment + ": " + e);
    }
  }

  private static Saved describe(Archive archive, String name) {
    try (DataInputStream head = unpacked(archive, MOMENTS + "/" + name)) {
      head.readInt();
      Contents _ = Contents.read(head);
      DataInputStream rest = new DataInputStream(new ByteArrayInputStream(head.readAllBytes()));
      return rest.available() == 0
          ? new Saved(name, null, null, false)
          : new Saved(name, rest.readUTF(), rest.readLong(), false);
    } catch (IOException _) {
      return new Saved(name, null, null, true);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      return new Saved(name, null, null, true);
    }
  }

  /// Returns the newest backup that has a database id, or null if none has.
  private static @Nullable Saved newestIdentified(Archive archive, List<String> moments) {
    return moments.reversed().stream()
        .map(name -> describe(archive, name))
        .filter(saved -> saved.database() != null)
        .findFirst()
        .orElse(null);
  }

  /// Checks that a new backup would not hide the backups of another database.
  ///
  /// @throws ProblemException `backup_of_another_database`
  public static void requireOwn(Database database, Archive archive) {
    List<String> moments = moments(archive);
    Saved newest = newestIdentified(archive, moments);
    if (newest != null && !database.identity().equals(newest.database())) {
      throw foreign(
          String.format(
              "%s contains the backups of database %s (the newest is %s, with %d documents), but"
                  + " this is database %s",
              archive.location(),
              newest.database(),
              newest.name(),
              newest.documents(),
              database.identity()));
    }
    if (newest == null
        && !moments.isEmpty()
        && database.collections().stream()
            .allMatch(name -> database.collection(name).count() == 0)) {
      throw foreign(
          archive.location()
              + " contains backups without a database id, and this database is empty");
    }
  }

  private static ProblemException foreign(String why) {
    return new ProblemException(
        Problem.of(Problem.Kind.CONFLICT, ErrorCodes.BACKUP_OF_ANOTHER_DATABASE, why));
  }

  /// Names a new backup after the current time, but always so that it sorts after all others,
  /// including unfinished ones.
  private static String nextName(Archive archive, Clock clock) {
    Stream<Instant> after =
        Stream.of(MOMENTS, PARTS)
            .flatMap(folder -> archive.list(folder).keySet().stream())
            .map(NAMED::matcher)
            .filter(Matcher::find)
            .map(name -> NAME.parse(name.group(), Instant::from).plusMillis(1));
    return NAME.format(
        after.reduce(clock.instant(), (one, other) -> one.isAfter(other) ? one : other));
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
  ///
  /// @throws ProblemException `backup_of_another_database` if the newest backup in the archive was
  ///     made from another database
  public Done save(Database database, Archive archive, Clock clock) {
    requireOwn(database, archive);
    return write(database, archive, clock);
  }

  /// Creates a backup even if the archive has those of another database. They are kept, and
  /// [#save] then accepts only this database.
  public Done takeOver(Database database, Archive archive, Clock clock) {
    // This read fails if the key is wrong.
    Saved _ = newestIdentified(archive, moments(archive));
    return write(database, archive, clock);
  }

  private Done write(Database database, Archive archive, Clock clock) {
    AtomicInteger parts = new AtomicInteger();
    try (Hold _ = new Hold(archive, InstantSource.system());
        ReadView view = database.readView()) {
      String moment = nextName(archive, clock);
      Contents contents = Contents.of(database, view);
      long documents =
          read(
              view,
              contents,
              (collection, some) -> {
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
                        }));
              });
      archive.put(
          MOMENTS + "/" + moment,
          packed(
              out -> {
                out.writeInt(parts.get());
                contents.write(out);
                out.writeUTF(database.identity());
                out.writeLong(documents);
              }));
      return new Done(moment, documents);
    }
  }

  /// Prunes the backups of the database that made the newest one; see [#prune(Archive, String,
  /// int)].
  public static void prune(Archive archive, int kept) {
    Saved newest = newestIdentified(archive, moments(archive));
    if (newest != null) {
      prune(archive, Objects.requireNonNull(newest.database()), kept);
    }
  }

  /// Deletes all but the newest `kept` backups of one database, and the parts of older backups that
  /// were never completed. Backups with another id, or without one, are never deleted.
  ///
  /// @return false if nothing was deleted because a backup or restore is in progress
  public static boolean prune(Archive archive, String database, int kept) {
    if (kept < 1) {
      throw new IllegalArgumentException("at least one backup must be kept");
    }
    // The order matters: until a backup is complete, a hold protects its parts.
    SortedMap<String, Long> parts = archive.list(PARTS);
    if (isHeld(archive)) {
      return false;
    }
    List<Saved> all = list(archive);
    List<String> own =
        all.stream().filter(saved -> database.equals(saved.database())).map(Saved::name).toList();
    if (own.size() < kept) {
      return true;
    }
    List<String> expired = own.subList(0, own.size() - kept);
    Set<String> remaining = new HashSet<>(all.stream().map(Saved::name).toList());
    expired.forEach(remaining::remove);
    if (isHeld(archive)) {
      return false;
    }
    archive.delete(expired.stream().map(name -> MOMENTS + "/" + name).toList());
    archive.delete(
        parts.headMap(PARTS + "/" + own.get(expired.size())).keySet().stream()
            .filter(
                part -> !remaining.contains(part.substring(PARTS.length() + 1).split("\\.", -1)[0]))
            .toList());
    archive.delete(Hold.all(archive, InstantSource.system()).getOrDefault(false, List.of()));
    return true;
  }

  private static boolean isHeld(Archive archive) {
    return !Hold.all(archive, InstantSource.system()).getOrDefault(true, List.of()).isEmpty();
  }

  /// Restores a backup into a database that has no other writers. An interrupted restore can be
  /// repeated.
  ///
  /// @throws ProblemException `backup_damaged`
  public Done restore(Archive archive, String moment, Database into, Ids ids) {
    long done = 0;
    try (DataInputStream head = unpacked(archive, MOMENTS + "/" + moment);
        Hold _ = new Hold(archive, InstantSource.system())) {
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
