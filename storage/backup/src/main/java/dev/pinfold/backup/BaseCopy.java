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

/// Makes a base: a checkpoint, of which the archive gets the chunks that it lacks. Tables never
/// change, so from one base to the next those are of the new ones; and a base that was broken off
/// goes on where it was.
///
/// @param scratch a directory on the file system of the database, so that a checkpoint takes no
///     room
record BaseCopy(Database database, Archive archive, Path scratch, InstantSource clock) {

  private static final StoreOptions SMALL = new StoreOptions(8 << 20, 8 << 20);

  /// Tables are compressed already, most of them lightly.
  private static final int LEVEL = 1;

  /// Makes one.
  ///
  /// @param whole whether to send the chunks that the archive has, too, as they may be damaged
  /// @throws ProblemException `storage_corrupt` if a file of the database is: it gets into no base
  Base make(long term, boolean whole) throws IOException {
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
      Base base = new Base(term, checkedEnd(copy), chunks.stream().mapToLong(Chunk::length).sum());
      if (!areThere(chunks)) {
        throw Archive.damaged("chunks of a base were deleted while it was made");
      }
      archive.put(
          base.name(),
          chunks.stream().map(Chunk::line).collect(Collectors.joining()).getBytes(UTF_8));
      return base;
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  /// Whether the archive has all of some chunks.
  boolean areThere(List<Chunk> chunks) {
    return archive
        .list(Chunk.FOLDER)
        .keySet()
        .containsAll(chunks.stream().map(Chunk::name).toList());
  }

  private List<Chunk> send(Path file, Set<String> there, Hold hold) throws IOException {
    List<Chunk> chunks = new ArrayList<>();
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      // An empty file has a chunk, too.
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

  /// Opening a checkpoint changes it, so this comes when the archive has it.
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
