package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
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
  private final Counts counts;

  /// The prefix of this archive's object names on the target: empty, or ending with a slash.
  private final String prefix;

  private final BooleanSupplier standingLeases;

  private static final class Counts {
    final LongAdder writes = new LongAdder();
    final LongAdder reads = new LongAdder();
    final LongAdder lists = new LongAdder();
    final LongAdder deletions = new LongAdder();
    final LongAdder bytesWritten = new LongAdder();
  }

  /// @param target the storage, which is closed with the archive
  /// @param key a 32-byte key for client-side encryption, or null for no encryption
  public Archive(Target target, byte @Nullable [] key) {
    this(target, new Seal(key), new Counts(), "", () -> true);
  }

  private Archive(
      Target target, Seal seal, Counts counts, String prefix, BooleanSupplier standingLeases) {
    this.target = target;
    this.seal = seal;
    this.counts = counts;
    this.prefix = prefix;
    this.standingLeases = standingLeases;
  }

  /// Returns the archive of another database, in a folder of this one. It shares this archive's
  /// target, key and traffic counters, and needs no closing.
  ///
  /// @param folder a name that the archive format does not use
  public Archive within(String folder) {
    return new Archive(target, seal, counts, prefix + folder + "/", standingLeases);
  }

  /// Returns a view whose idle writers get long grants of their [Lease] only while a condition
  /// holds. A writer of release 1.0.0 cannot shorten such a grant, and would wait for all of it.
  public Archive withStandingLeasesIf(BooleanSupplier condition) {
    return new Archive(target, seal, counts, prefix, condition);
  }

  boolean allowsStandingLeases() {
    return standingLeases.getAsBoolean();
  }

  /// The requests made to the target so far, in the categories that object stores bill.
  public record Traffic(long writes, long reads, long lists, long deletions, long bytesWritten) {}

  public Traffic traffic() {
    return new Traffic(
        counts.writes.sum(),
        counts.reads.sum(),
        counts.lists.sum(),
        counts.deletions.sum(),
        counts.bytesWritten.sum());
  }

  /// Returns the location, for messages.
  public String location() {
    String root = target.location();
    return prefix.isEmpty() || root.endsWith("/") ? root + prefix : root + "/" + prefix;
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
              ErrorCodes.BACKUP_OF_ANOTHER_DATABASE,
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
              ErrorCodes.BACKUP_TARGET_UNSUITABLE,
              location()
                  + " ignores If-None-Match, so it cannot prevent concurrent writers: use a store with conditional writes"));
    }
  }

  void reassign(String identity) {
    put(DATABASE, identity.getBytes(UTF_8));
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

  /// Returns whether the latest restore point includes an entry, and all of its objects exist.
  boolean canRestore(Position archived) {
    Timeline timeline = timeline();
    Timeline.Route route = timeline.find(Moment.NEWEST);
    return route != null
        && timeline.parts().getLast().end().entry() >= archived.entry()
        && route.base().isWhole(this);
  }

  void put(String name, byte[] content) {
    put(name, ByteBuffer.wrap(content), new byte[content.length + Seal.OVERHEAD_MAX]);
  }

  /// Stores an object without allocating memory for it.
  ///
  /// @param buffer must be at least [Seal#OVERHEAD_MAX] bytes longer than the content
  void put(String name, ByteBuffer content, byte[] buffer) {
    int length = seal.close(prefix + name, content, buffer);
    call(
        counts.writes,
        () -> {
          target.put(prefix + name, buffer, length);
          return true;
        });
    counts.bytesWritten.add(length);
  }

  boolean putIfAbsent(String name, byte[] content) {
    return call(
        counts.writes, () -> target.putIfAbsent(prefix + name, seal.close(prefix + name, content)));
  }

  byte @Nullable [] get(String name) {
    return call(counts.reads, () -> Optional.ofNullable(target.get(prefix + name)))
        .map(object -> seal.open(prefix + name, object))
        .orElse(null);
  }

  /// Returns whether a small object exists, even if it is damaged. It costs less than a listing.
  boolean exists(String name) {
    return call(counts.reads, () -> target.get(prefix + name) != null);
  }

  @Nullable String text(String name) {
    byte[] content = get(name);
    return content == null ? null : new String(content, UTF_8);
  }

  /// Reads an object, or returns null if it is missing or damaged.
  byte @Nullable [] intact(String name) {
    try {
      return get(name);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      return null;
    }
  }

  /// Reads an object that must exist.
  byte[] require(String name) {
    byte[] content = get(name);
    if (content == null) {
      throw damaged(prefix + name + " is missing");
    }
    return content;
  }

  SortedMap<String, Long> list(String folder) {
    SortedMap<String, Long> sizes = new TreeMap<>();
    call(counts.lists, () -> target.list(prefix + folder))
        .forEach((name, size) -> sizes.put(name.substring(prefix.length()), size));
    return sizes;
  }

  void delete(List<String> names) {
    if (!names.isEmpty()) {
      call(
          counts.deletions,
          () -> {
            target.delete(names.stream().map(prefix::concat).toList());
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
              ErrorCodes.BACKUP_UNREACHABLE,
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
        Problem.of(
            Problem.Kind.CORRUPT, ErrorCodes.BACKUP_DAMAGED, "the backup is damaged: " + how));
  }

  @Override
  public void close() {
    if (prefix.isEmpty()) {
      target.close();
    }
  }
}
