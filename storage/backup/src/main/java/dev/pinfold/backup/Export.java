package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;

/// A full logical backup in an archive. It serves stores whose files and journal are out of reach.
/// An [ExportJob] creates it as [ExportParts], and [Pruning] deletes it. Up to release 1.0.0, it
/// was one stream of chunks.
///
/// @param number the position among the archive's exports, which does not depend on any clock
/// @param began every change that was acknowledged before this time is included
/// @param ended no change after this time is included
/// @param change a change number of the store from no later than `began`
/// @param pins the store's number of pins at `began`
/// @param bytes the uncompressed length
public record Export(
    long number, Instant began, Instant ended, long change, long pins, long bytes) {

  private static final String FOLDER = "exports";

  /// Returns the complete exports, oldest first.
  public static List<Export> list(Archive archive) {
    return archive.list(FOLDER).keySet().stream()
        .flatMap(name -> Names.numbers(name, 6).stream())
        .map(n -> new Export(n[0], time(n[1]), time(n[2]), n[3], n[4], n[5]))
        .sorted(Comparator.comparingLong(Export::number).thenComparing(Export::ended))
        .toList();
  }

  static long nextNumber(Archive archive) {
    List<Export> all = list(archive);
    return all.isEmpty() ? 1 : all.getLast().number() + 1;
  }

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis);
  }

  /// Returns the exports that contain nothing after a restore point, newest first.
  ///
  /// @throws ProblemException `backup_missing` if there are none
  public static List<Export> upTo(Archive archive, Moment moment) {
    List<Export> all = list(archive);
    List<Export> found = all.reversed().stream().filter(one -> moment.has(one.ended)).toList();
    if (found.isEmpty()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.BACKUP_MISSING,
              archive.location()
                  + (all.isEmpty()
                      ? " contains no backup of a keyspace"
                      : " contains no backup that old; the oldest is of " + all.getFirst().ended)));
    }
    return found;
  }

  String name() {
    return Names.of(
        FOLDER, number, began.toEpochMilli(), ended.toEpochMilli(), change, pins, bytes);
  }

  List<Chunk> chunks(Archive archive) {
    return new String(archive.require(name()), UTF_8).lines().map(Chunk::parse).toList();
  }

  /// Returns whether it is the exact state at its end, so that archived changes can continue it.
  boolean hasExactEnd(Archive archive) {
    return ExportParts.of(archive, this) != null
        || chunks(archive).getFirst().file().equals("part");
  }

  /// Checks that a directory has the disk space for a test restore of a share of it.
  ///
  /// @throws ProblemException `backup_no_room`
  public void requireRoom(Path scratch, double share) throws IOException {
    Verification.requireRoom(scratch, (long) (bytes * share));
  }

  /// Opens the content of an export without parts, and protects it from pruning until the stream is
  /// closed. Reads throw the problems of an [Archive].
  public InputStream open(Archive archive) {
    List<Chunk> chunks = chunks(archive);
    Hold hold = new Hold(archive, InstantSource.system());
    return new ChunkStream(archive, chunks) {
      @Override
      public void close() {
        hold.close();
      }
    };
  }
}
