package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The backup of one database, stored on a [Target].
///
/// Any operation on an archive may throw a [ProblemException] with the code `backup_unreachable`,
/// `backup_damaged`, `backup_key` or `backup_newer`. It throws a [CancellationException] if its
/// thread is interrupted.
///
/// Safe for use by many threads.
public final class Archive implements AutoCloseable {

  private static final String DATABASE = "about/database";

  private final Target target;
  private final Seal seal;
  private final LongAdder writes = new LongAdder();
  private final LongAdder reads = new LongAdder();
  private final LongAdder lists = new LongAdder();
  private final LongAdder deletions = new LongAdder();
  private final LongAdder bytesWritten = new LongAdder();

  /// @param target the storage, which is closed with the archive
  /// @param key a 32-byte key for client-side encryption, or null for no encryption
  public Archive(Target target, byte @Nullable [] key) {
    this.target = target;
    this.seal = new Seal(key);
  }

  /// The requests made to the target so far, in the categories that object stores bill.
  public record Traffic(long writes, long reads, long lists, long deletions, long bytesWritten) {}

  public Traffic traffic() {
    return new Traffic(writes.sum(), reads.sum(), lists.sum(), deletions.sum(), bytesWritten.sum());
  }

  /// Returns the location, for messages.
  public String location() {
    return target.location();
  }

  /// Returns the identity of the backed-up database, or null if the archive is unused.
  public @Nullable String database() {
    return text(DATABASE);
  }

  /// Assigns the archive to a database. Fails if it belongs to another one, or if the target lacks
  /// conditional writes.
  ///
  /// @throws ProblemException `backup_of_another_database`, `backup_target_unsuitable`
  void claim(String identity) {
    boolean created = database() == null && putIfAbsent(DATABASE, identity.getBytes(UTF_8));
    if (!identity.equals(database())) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              "backup_of_another_database",
              location()
                  + " contains the backup of another database: restore that backup, or choose another location"));
    }
    // An archive can be copied to another store, so every claim tests the conditional write.
    if (putIfAbsent(DATABASE, identity.getBytes(UTF_8))) {
      if (created) {
        delete(List.of(DATABASE));
      }
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              "backup_target_unsuitable",
              location()
                  + " ignores If-None-Match, so it cannot prevent concurrent writers: use a store with conditional writes"));
    }
  }

  /// Lists the base backups and journal segments.
  public Timeline timeline() {
    // List base backups first, because the segments that follow one are written before it. List
    // segments twice, because one listing can miss both the inputs and the output of a merge.
    SortedMap<String, Long> bases = list(BaseBackup.FOLDER);
    SortedMap<String, Long> pieces = list(JournalSegment.FOLDER);
    pieces.putAll(list(JournalSegment.FOLDER));
    return new Timeline(location(), bases.keySet(), pieces);
  }

  void put(String name, byte[] content) {
    byte[] object = seal.close(name, content);
    call(
        writes,
        () -> {
          target.put(name, object);
          return true;
        });
    bytesWritten.add(object.length);
  }

  boolean putIfAbsent(String name, byte[] content) {
    return call(writes, () -> target.putIfAbsent(name, seal.close(name, content)));
  }

  byte @Nullable [] get(String name) {
    return call(reads, () -> Optional.ofNullable(target.get(name)))
        .map(object -> seal.open(name, object))
        .orElse(null);
  }

  @Nullable String text(String name) {
    byte[] content = get(name);
    return content == null ? null : new String(content, UTF_8);
  }

  /// Reads an object that must exist.
  byte[] require(String name) {
    byte[] content = get(name);
    if (content == null) {
      throw damaged(name + " is missing");
    }
    return content;
  }

  SortedMap<String, Long> list(String folder) {
    return call(lists, () -> target.list(folder));
  }

  void delete(List<String> names) {
    if (!names.isEmpty()) {
      call(
          deletions,
          () -> {
            target.delete(names);
            return true;
          });
    }
  }

  private interface Call<T> {
    T run() throws IOException;
  }

  private <T> T call(LongAdder count, Call<T> call) {
    stopIfInterrupted();
    count.increment();
    try {
      return call.run();
    } catch (IOException e) {
      stopIfInterrupted();
      throw new ProblemException(
          Problem.of(
              Problem.Kind.UNAVAILABLE,
              "backup_unreachable",
              "cannot access the backup at " + location() + ": " + Disk.reason(e)),
          e);
    }
  }

  static void stopIfInterrupted() {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException();
    }
  }

  static ProblemException damaged(String how) {
    return new ProblemException(
        Problem.of(Problem.Kind.CORRUPT, "backup_damaged", "the backup is damaged: " + how));
  }

  @Override
  public void close() {
    target.close();
  }
}
