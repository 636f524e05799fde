package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;

/// A base backup: a copy of all database files, on top of which the journal is replayed. Its object
/// lists the chunks of those files.
///
/// @param bytes the total size of the files
record BaseBackup(long term, Position end, long bytes) implements Part {

  static final String FOLDER = "bases";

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

  /// Reads the list of chunks.
  List<Chunk> chunks(Archive archive) {
    return new String(archive.require(name()), UTF_8).lines().map(Chunk::parse).toList();
  }
}
