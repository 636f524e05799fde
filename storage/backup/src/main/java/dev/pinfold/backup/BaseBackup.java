package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A base backup: a copy of all database files, on top of which the journal is replayed. Its object
/// lists the chunks of those files.
///
/// @param bytes the total size of the files
record BaseBackup(long term, Position end, long bytes) implements Part {

  static final String FOLDER = "bases";

  /// A base backup is due when the journal since the last one exceeds both this size and a quarter
  /// of that backup. Replaying entries is much slower than copying SST files.
  private static final long JOURNAL_BYTES_LEAST = 64 << 20;

  static Optional<BaseBackup> parse(String name) {
    return Names.numbers(name, 7)
        .map(n -> new BaseBackup(n[0], new Position(n[1], n[2], n[3], n[4], n[5]), n[6]));
  }

  @Override
  public String name() {
    return Names.of(
        FOLDER, term, end.entry(), end.branch(), end.checksum(), end.commit(), end.time(), bytes);
  }

  @Override
  public long from() {
    return end.time();
  }

  /// Returns whether the next base backup is due.
  ///
  /// @param archived the end of the journal
  /// @param journalBytes the size of the journal since this backup
  /// @param oldest a backup of this time or earlier is replaced if the database has changed
  boolean isOutdated(Position archived, long journalBytes, Instant oldest) {
    return journalBytes > Math.max(JOURNAL_BYTES_LEAST, bytes / 4)
        || (archived.entry() > end.entry() && !oldest.isBefore(end.moment()));
  }

  /// Returns whether the list of chunks is readable and all of them exist.
  boolean isWhole(Archive archive) {
    try {
      List<String> names = chunks(archive).stream().map(Chunk::name).toList();
      return archive.list(Chunk.FOLDER).keySet().containsAll(names);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
      return false;
    }
  }

  /// Reads the list of chunks.
  List<Chunk> chunks(Archive archive) {
    return new String(archive.require(name()), UTF_8).lines().map(Chunk::parse).toList();
  }
}
