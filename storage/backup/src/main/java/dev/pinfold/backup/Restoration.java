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

/// Restores a database from a backup to a point in time. Every object is verified against its
/// checksum, and every journal entry against its predecessor.
///
/// @param progress receives the bytes done and the total bytes; it may throw to cancel
public record Restoration(Archive archive, InstantSource clock, BiConsumer<Long, Long> progress) {

  private static final int FETCHERS = 4;

  /// The journal retention that lets an archiver resume from the end of the backup.
  private static final long JOURNAL_BYTES = 1L << 30;

  public Restoration(Archive archive) {
    this(archive, InstantSource.system(), (_, _) -> {});
  }

  /// The result of a restore.
  ///
  /// @param commit the last restored commit
  /// @param time the time of the last restored entry
  /// @param base the time of the base backup
  /// @param entries the number of journal entries replayed on top of it
  /// @param beforeGap whether the backup has a gap after this point and continues later
  public record Restored(
      long commit, Instant time, Instant base, long entries, boolean beforeGap) {}

  /// Restores a database. It starts a new timeline, with commit numbers above all those in the
  /// archive.
  ///
  /// @param directory a missing or empty directory; the database appears there only when it is
  ///     complete and synced
  /// @param finish may read and change the database before it appears
  /// @throws ProblemException `backup_missing`, `backup_incomplete`, `directory_not_empty`, and the
  ///     errors of [Archive]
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
                  "cannot restore into "
                      + directory
                      + ", which is not empty: move it elsewhere, or choose another directory"));
        }
      }
    }
  }

  /// Restores an exact copy into a directory, whose previous content is deleted.
  ///
  /// @param inspect receives the copy when it is complete
  Restored copy(Moment moment, Path work, Consumer<Replay> inspect) throws IOException {
    // Validate first: a hold would write to a location without a backup, or with the wrong key.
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
        for (JournalSegment segment : route.pieces()) {
          if (segment.end().entry() > replay.last().number()) {
            apply(segment, replay, moment);
          }
          done.add(segment.bytes());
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

  /// Reports progress and renews the hold.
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

  private void apply(JournalSegment segment, Replay replay, Moment moment) throws IOException {
    read(segment)
        .read(
            entry -> {
              boolean wanted = moment.has(Position.of(entry.envelope()));
              if (wanted && entry.envelope().number() > replay.last().number()) {
                replay.apply(entry);
              }
              return wanted;
            });
  }

  /// Reads a segment, or the segment that it has been merged into since the listing.
  private PackedSegment read(JournalSegment segment) {
    byte[] content = archive.get(segment.name());
    return content != null
        ? new PackedSegment(segment, content)
        : read(
            archive.timeline().pieces().stream()
                .filter(other -> other.covers(segment) && !segment.covers(other))
                .findFirst()
                .orElseThrow(() -> Archive.damaged(segment.name() + " is missing")));
  }
}
