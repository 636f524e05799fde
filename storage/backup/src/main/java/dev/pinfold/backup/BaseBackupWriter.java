package dev.pinfold.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.luben.zstd.Zstd;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Throttle;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.storage.Replay;
import dev.pinfold.documents.storage.StoreOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Takes base backups: creates a checkpoint and uploads the chunks that the archive does not have.
/// SST files are immutable, so only new files are uploaded, and an interrupted base backup resumes
/// where it stopped.
///
/// Not thread-safe.
final class BaseBackupWriter {

  private static final StoreOptions SMALL = new StoreOptions(8 << 20, 8 << 20);

  /// A low compression level, because SST files are already compressed.
  private static final int LEVEL = 1;

  /// A throttled base backup uses about a tenth of one thread.
  private static final int REST_FACTOR = 9;

  /// Keeps a slow upload from becoming ten times slower.
  private static final Duration REST_MAX = Duration.ofMillis(500);

  private final Database database;
  private final Archive archive;
  private final Path scratch;
  private final InstantSource clock;

  /// The chunks of the SST files in the last base backup, which were verified. An open database
  /// never reuses the name of a file.
  private Map<String, List<Chunk>> verified = Map.of();

  /// @param scratch a directory on the database's file system, so that the checkpoint can use hard
  ///     links
  BaseBackupWriter(Database database, Archive archive, Path scratch, InstantSource clock) {
    this.database = database;
    this.archive = archive;
    this.scratch = scratch;
    this.clock = clock;
  }

  /// Takes a base backup.
  ///
  /// @param whole whether to upload existing chunks too, because they may be damaged
  /// @param throttled whether to work slowly, so that requests are not delayed
  /// @throws ProblemException `storage_corrupt` if a database file is corrupt; no base backup is
  ///     then recorded
  BaseBackup make(long term, boolean whole, boolean throttled) throws IOException {
    Disk.deleteTree(scratch);
    Disk.makeDirectory(scratch);
    try (Hold _ = new Hold(archive, clock)) {
      Set<String> there = whole ? Set.of() : archive.list(Chunk.FOLDER).keySet();
      Path copy = scratch.resolve("checkpoint");
      database.checkpoint(copy);

      Throttle throttle = new Throttle(throttled ? REST_FACTOR : 0, REST_MAX);
      List<Chunk> chunks = upload(copy, there, throttle::rest);
      BaseBackup base =
          new BaseBackup(
              term,
              checkedEnd(copy, throttle::rest),
              chunks.stream().mapToLong(Chunk::length).sum());
      if (!areThere(chunks)) {
        throw Archive.damaged("chunks were deleted while a base backup was in progress");
      }
      archive.put(
          base.name(),
          chunks.stream().map(Chunk::line).collect(Collectors.joining()).getBytes(UTF_8));
      verified =
          chunks.stream()
              .filter(chunk -> chunk.file().endsWith(".sst"))
              .collect(Collectors.groupingBy(Chunk::file));
      return base;
    } finally {
      Disk.deleteTree(scratch);
    }
  }

  private List<Chunk> upload(Path copy, Set<String> archived, Runnable rest) throws IOException {
    List<Path> files;
    try (Stream<Path> listed = Files.list(copy)) {
      files = listed.sorted().toList();
    }
    long largest = files.stream().mapToLong(file -> file.toFile().length()).max().orElse(0);
    Upload upload = new Upload(archived, rest, (int) Math.min(largest, Chunk.BYTES));
    List<Chunk> chunks = new ArrayList<>();
    for (Path file : files) {
      chunks.addAll(upload.send(file));
    }
    return chunks;
  }

  /// Returns whether the archive has all the given chunks.
  private boolean areThere(List<Chunk> chunks) {
    return archive
        .list(Chunk.FOLDER)
        .keySet()
        .containsAll(chunks.stream().map(Chunk::name).toList());
  }

  /// The upload of one checkpoint. It reuses its buffers, because every array of this size can
  /// trigger a garbage collection.
  private final class Upload {
    private final Set<String> archived;
    private final Runnable rest;
    private final byte[] content;
    private final byte[] compressed;
    private final byte[] sealed;

    Upload(Set<String> archived, Runnable rest, int largestChunk) {
      this.archived = archived;
      this.rest = rest;
      this.content = new byte[largestChunk];
      this.compressed = new byte[(int) Zstd.compressBound(largestChunk)];
      this.sealed = new byte[compressed.length + Seal.OVERHEAD_MAX];
    }

    List<Chunk> send(Path file) throws IOException {
      String name = file.getFileName().toString();
      List<Chunk> known = verified.get(name);
      if (known != null && known.stream().map(Chunk::name).allMatch(archived::contains)) {
        return known;
      }
      List<Chunk> chunks = new ArrayList<>();
      try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
        // An empty file also gets a chunk.
        for (long offset = 0; offset == 0 || offset < in.length(); offset += Chunk.BYTES) {
          Archive.stopIfInterrupted();
          int length = (int) Math.min(in.length() - offset, Chunk.BYTES);
          in.readFully(content, 0, length);
          Chunk chunk = Chunk.of(name, offset, content, length);
          if (!archived.contains(chunk.name())) {
            long size =
                Zstd.compressByteArray(compressed, 0, compressed.length, content, 0, length, LEVEL);
            archive.put(chunk.name(), ByteBuffer.wrap(compressed, 0, (int) size), sealed);
          }
          chunks.add(chunk);
          rest.run();
        }
      }
      return chunks;
    }
  }

  /// Verifies a checkpoint and returns its last position. Opening a checkpoint modifies it, so this
  /// must run after the upload.
  private static Position checkedEnd(Path copy, Runnable afterTable) {
    List<String> damage = new ArrayList<>();
    Position end = Position.of(Replay.verify(copy, SMALL, damage::add, afterTable));
    if (!damage.isEmpty()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CORRUPT,
              ErrorCodes.STORAGE_CORRUPT,
              "the database is damaged: " + damage.getFirst()));
    }
    return end;
  }
}
