package dev.pinfold.backup;

import com.github.luben.zstd.Zstd;
import dev.pinfold.base.Disk;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.Replay;
import dev.pinfold.documents.storage.StoreOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Makes a database of a backup, as it was at a moment. Every object is checked against its
/// checksum, and every entry against the one before it.
///
/// @param progress is told the bytes that are done, and all; it may throw
public record Restoration(Archive archive, InstantSource clock, BiConsumer<Long, Long> progress) {

  private static final int FETCHERS = 4;

  /// Enough of the journal for an archiver to go on from where the backup ends.
  private static final long JOURNAL_BYTES = 1L << 30;

  public Restoration(Archive archive) {
    this(archive, InstantSource.system(), (_, _) -> {});
  }

  /// What was restored.
  ///
  /// @param commit the last one that is there
  /// @param time of the last entry
  /// @param base the moment of the base
  /// @param entries of the journal that were applied to it
  /// @param beforeGap whether the backup lacks what followed, and goes on later
  public record Restored(
      long commit, Instant time, Instant base, long entries, boolean beforeGap) {}

  /// Restores. The database begins a branch, with numbers behind all that the archive knows.
  ///
  /// @param directory one that does not exist, or is empty; it is there when all is done and synced
  /// @param finish may read and change the database before that
  /// @throws ProblemException `backup_missing`, `backup_incomplete`, `directory_not_empty`, and
  ///     those of [Archive]
  public Restored run(Moment moment, Path directory, BiConsumer<Database, Restored> finish)
      throws IOException {
    requireEmpty(directory);
    Path target = Files.exists(directory) ? directory.toRealPath() : directory.toAbsolutePath();
    Path work = target.resolveSibling(target.getFileName() + ".restoring");
    try {
      Restored restored = copy(moment, work, _ -> {});
      Database.beginBranch(work, archive.timeline().greatestCommit());
      try (Database database =
          Database.open(work, DatabaseOptions.DEFAULT.existingOnly(), JOURNAL_BYTES)) {
        finish.accept(database, restored);
      }
      Disk.sync(work);
      Files.deleteIfExists(target);
      Files.move(work, target, StandardCopyOption.ATOMIC_MOVE);
      Disk.sync(target.resolve(".."));
      return restored;
    } finally {
      Disk.deleteTree(work);
    }
  }

  private static void requireEmpty(Path directory) throws IOException {
    if (Files.exists(directory)) {
      try (Stream<Path> found = Files.list(directory)) {
        if (found.findAny().isPresent()) {
          throw new ProblemException(
              Problem.of(
                  Problem.Kind.CONFLICT,
                  "directory_not_empty",
                  "a backup is restored to a new directory, and "
                      + directory
                      + " has files: move it away, or name another"));
        }
      }
    }
  }

  /// Makes an exact copy of a moment in a directory, whose content is lost.
  ///
  /// @param inspect gets the copy when it is complete
  Restored copy(Moment moment, Path work, Consumer<Replay> inspect) throws IOException {
    // Before the hold, which would write to a place that has no backup, or with a wrong key.
    archive.timeline().route(moment).base().chunks(archive);
    try (Hold hold = new Hold(archive, clock)) {
      Timeline timeline = archive.timeline();
      Timeline.Route route = timeline.route(moment);
      Tally done = new Tally(hold, progress, route.bytes());
      Disk.deleteTree(work);
      Files.createDirectories(work.toAbsolutePath().resolve("..").normalize());
      Disk.makeDirectory(work);
      fetch(route.base().chunks(archive), work, done);
      try (Replay replay = new Replay(work, StoreOptions.DEFAULT)) {
        for (Piece piece : route.pieces()) {
          if (piece.end().entry() > replay.last().number()) {
            apply(piece, replay, moment);
          }
          done.add(piece.bytes());
        }
        replay.flush();
        inspect.accept(replay);
        Position end = Position.of(replay.last());
        Position base = route.base().end();
        return new Restored(
            end.commit(),
            end.moment(),
            base.moment(),
            end.entry() - base.entry(),
            timeline.isBeforeGap(end));
      }
    }
  }

  /// Counts what is done, and keeps the hold meanwhile.
  private static final class Tally {
    private final Hold hold;
    private final BiConsumer<Long, Long> progress;
    private final long all;
    private long done;

    Tally(Hold hold, BiConsumer<Long, Long> progress, long all) {
      this.hold = hold;
      this.progress = progress;
      this.all = all;
    }

    void add(long bytes) {
      done += bytes;
      hold.keep();
      progress.accept(done, all);
    }
  }

  private void fetch(List<Chunk> chunks, Path work, Tally done) throws IOException {
    try (ExecutorService fetchers = Executors.newFixedThreadPool(FETCHERS)) {
      try {
        for (Future<Integer> fetched :
            chunks.stream().map(chunk -> fetchers.submit(() -> fetch(chunk, work))).toList()) {
          done.add(fetched.get());
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new CancellationException();
      } catch (ExecutionException e) {
        switch (e.getCause()) {
          case IOException cause -> throw cause;
          case RuntimeException cause -> throw cause;
          case null, default -> throw new IllegalStateException(e);
        }
      } finally {
        fetchers.shutdownNow();
      }
    }
  }

  private int fetch(Chunk chunk, Path work) throws IOException {
    byte[] content = Zstd.decompress(archive.require(chunk.name()), chunk.length());
    try (RandomAccessFile file = new RandomAccessFile(work.resolve(chunk.file()).toFile(), "rw")) {
      file.seek(chunk.offset());
      file.write(content);
      file.getFD().sync();
    }
    return content.length;
  }

  private void apply(Piece piece, Replay replay, Moment moment) throws IOException {
    read(piece)
        .read(
            entry -> {
              boolean wanted = moment.has(Position.of(entry.envelope()));
              if (wanted && entry.envelope().number() > replay.last().number()) {
                replay.apply(entry);
              }
              return wanted;
            });
  }

  /// Reads a piece, or the one that it was merged into since it was listed.
  private PackedPiece read(Piece piece) {
    byte[] content = archive.get(piece.name());
    return content != null
        ? new PackedPiece(piece, content)
        : read(
            archive.timeline().pieces().stream()
                .filter(other -> other.covers(piece) && !piece.covers(other))
                .findFirst()
                .orElseThrow(() -> Archive.damaged(piece.name() + " is missing")));
  }
}
