package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.storage.Replay;
import dev.pinfold.documents.storage.StoreOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Takes base backups: creates a checkpoint and uploads the chunks that the archive does not have.
/// SST files are immutable, so only new files are uploaded, and an interrupted base backup resumes
/// where it stopped.
///
/// @param scratch a directory on the database's file system, so that the checkpoint can use hard
///     links
record BaseBackupWriter(Database database, Archive archive, Path scratch, InstantSource clock) {

  private static final StoreOptions SMALL = new StoreOptions(8 << 20, 8 << 20);

  /// A low compression level, because SST files are already compressed.
  private static final int LEVEL = 1;

  /// Takes a base backup.
  ///
  /// @param whole whether to upload existing chunks too, because they may be damaged
  /// @throws ProblemException `storage_corrupt` if a database file is corrupt; no base backup is
  ///     then recorded
  BaseBackup make(long term, boolean whole) throws IOException {
    Disk.deleteTree(scratch);
    Disk.makeDirectory(scratch);
    try (Hold hold = new Hold(archive, clock)) {
      Set<String> there = whole ? Set.of() : archive.list(Chunk.FOLDER).keySet();
      Path copy = scratch.resolve("checkpoint");
      database.checkpoint(copy);
      List<Chunk> chunks = new ArrayList<>();
      try (Stream<Path> files = Files.list(copy)) {
        for (Path file : files.sorted().toList()) {
          chunks.addAll(send(file, there, hold));
        }
      }
      BaseBackup base =
          new BaseBackup(term, checkedEnd(copy), chunks.stream().mapToLong(Chunk::length).sum());
      if (!areThere(chunks)) {
        throw Archive.damaged("chunks were deleted while a base backup was in progress");
      }
      archive.put(
          base.name(),
          chunks.stream().map(Chunk::line).collect(Collectors.joining()).getBytes(UTF_8));
      return base;
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  /// Returns whether the archive has all the given chunks.
  private boolean areThere(List<Chunk> chunks) {
    return archive
        .list(Chunk.FOLDER)
        .keySet()
        .containsAll(chunks.stream().map(Chunk::name).toList());
  }

  private List<Chunk> send(Path file, Set<String> there, Hold hold) throws IOException {
    List<Chunk> chunks = new ArrayList<>();
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      // An empty file also gets a chunk.
      for (long offset = 0; offset == 0 || offset < in.length(); offset += Chunk.BYTES) {
        Archive.stopIfInterrupted();
        byte[] content = new byte[(int) Math.min(Chunk.BYTES, in.length() - offset)];
        in.readFully(content);
        Chunk chunk = Chunk.of(file.getFileName().toString(), offset, content);
        if (!there.contains(chunk.name())) {
          archive.put(chunk.name(), Zstd.compress(content, LEVEL));
        }
        chunks.add(chunk);
        hold.keep();
      }
    }
    return chunks;
  }

  /// Verifies a checkpoint and returns its last position. Opening a checkpoint modifies it, so this
  /// must run after the upload.
  private static Position checkedEnd(Path copy) {
    List<String> damage = new ArrayList<>();
    try (Replay opened = new Replay(copy, SMALL)) {
      opened.checkFiles(damage::add);
      if (!damage.isEmpty()) {
        throw new ProblemException(
            Problem.of(
                Problem.Kind.CORRUPT,
                "storage_corrupt",
                "the database is damaged: " + damage.getFirst()));
      }
      return Position.of(opened.last());
    }
  }
}
