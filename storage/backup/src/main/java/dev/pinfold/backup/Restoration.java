package dev.pinfold.backup;

import com.github.luben.zstd.Zstd;
import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.storage.Replay;
import dev.pinfold.documents.storage.StoreOptions;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Restores a database from a backup to a point in time. Every object is verified against its
/// checksum, and every journal entry against its predecessor.
///
/// @param progress receives the bytes done and the total bytes; it may throw to cancel
public record Restoration(Archive archive, InstantSource clock, BiConsumer<Long, Long> progress) {

  private static final System.Logger LOG = System.getLogger(Restoration.class.getName());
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
  /// archive. If a base backup is damaged, an older one and a longer journal are used instead, and
  /// a warning is logged.
  ///
  /// @param directory a missing or empty directory; the database appears there only when it is
  ///     complete and synced
  /// @param finish may read and change the database before it appears
  /// @throws ProblemException `backup_missing`, `backup_incomplete`, `backup_time_ambiguous`,
  /// `directory_not_empty`, and the
  ///     errors of [Archive]
  public Restored run(Moment moment, Path directory, BiConsumer<Database, Restored> finish)
      throws IOException {
    return run(moment, directory, finish, warning -> LOG.log(System.Logger.Level.WARNING, warning));
  }

  /// Like [#run(Moment, Path, BiConsumer)], but passes warnings to the caller.
  ///
  /// @param warnings receives a message for each damaged base backup that is skipped
  public Restored run(
      Moment moment,
      Path directory,
      BiConsumer<Database, Restored> finish,
      Consumer<String> warnings)
      throws IOException {
    return run(moment, directory, null, finish, warnings);
  }

  /// Like [#run(Moment, Path, BiConsumer, Consumer)], but first opens the states that the restore
  /// abandons, one after another in the same disk space.
  ///
  /// @param later receives the last readable state of each timeline that continues after the
  ///     restore point, with its time; null to read none
  public Restored run(
      Moment moment,
      Path directory,
      @Nullable BiConsumer<Database, Instant> later,
      BiConsumer<Database, Restored> finish,
      Consumer<String> warnings)
      throws IOException {
    return atomically(
        directory,
        work -> {
          if (later != null) {
            openLater(moment, work, later, warnings);
          }
          Restored restored = copy(moment, work, _ -> {}, warnings);
          Database.beginBranch(work, archive.timeline().greatestCommit());
          try (Database database =
              Database.open(work, DatabaseOptions.DEFAULT.existingOnly(), JOURNAL_BYTES)) {
            finish.accept(database, restored);
          }
          return restored;
        });
  }

  private void openLater(
      Moment moment, Path work, BiConsumer<Database, Instant> later, Consumer<String> warnings)
      throws IOException {
    Timeline timeline = archive.timeline();
    Part last = timeline.at(moment);
    if (last == null) {
      return;
    }
    BiPredicate<Long, Instant> isLater =
        (commit, time) -> commit > last.end().commit() || !moment.has(time);
    List<Timeline.Stretch> stretches =
        timeline.stretches().reversed().stream()
            .filter(stretch -> isLater.test(stretch.commit(), stretch.to()))
            .toList();
    if (stretches.isEmpty()) {
      return;
    }
    require(moment);
    Set<String> opened = new HashSet<>();
    try (Hold _ = new Hold(archive, clock)) {
      for (Timeline.Stretch stretch : stretches) {
        Position end =
            opened.contains(stretch.branch())
                ? null
                : copyReadable(Moment.at(stretch.to()).in(stretch.branch()), work, warnings);
        if (end != null && isLater.test(end.commit(), end.moment())) {
          opened.add(stretch.branch());
          try (Database database = Database.open(work, DatabaseOptions.DEFAULT.existingOnly())) {
            later.accept(database, end.moment());
          }
        }
      }
    }
  }

  /// Restores a point, or the last one before a damaged segment. Returns null without an intact
  /// base backup.
  private @Nullable Position copyReadable(Moment moment, Path work, Consumer<String> warnings)
      throws IOException {
    Timeline timeline = archive.timeline();
    Consumer<ProblemException> skip =
        e -> {
          if (e.problem().kind() != Problem.Kind.CORRUPT) {
            throw e;
          }
          warnings.accept(
              "cannot read all changes after the restore point: " + e.problem().message());
        };
    for (Timeline.Route route :
        timeline.find(moment) == null ? List.<Timeline.Route>of() : timeline.routes(moment)) {
      Tally done = new Tally(progress, route.bytes());
      try (Replay replay = open(route.base(), work, done)) {
        try {
          return replay(route, replay, moment, done, timeline);
        } catch (ProblemException e) {
          skip.accept(e);
          return Position.of(replay.last());
        }
      } catch (ProblemException e) {
        skip.accept(e);
      }
    }
    return null;
  }

  /// Restores a database into a work directory, and closes it.
  interface Work {
    Restored restore(Path work) throws IOException;
  }

  /// Makes a database appear in a missing or empty directory once it is complete.
  static Restored atomically(Path directory, Work body) throws IOException {
    requireEmpty(directory);
    Path target = Files.exists(directory) ? directory.toRealPath() : directory.toAbsolutePath();
    Path work = target.resolveSibling(target.getFileName() + ".restoring");
    try {
      Restored restored = body.restore(work);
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
                  ErrorCodes.DIRECTORY_NOT_EMPTY,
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
  /// @param skipped receives a message for each damaged base backup that an older one replaces; if
  ///     null, a damaged base backup is an error
  Restored copy(
      Moment moment, Path work, Consumer<Replay> inspect, @Nullable Consumer<String> skipped)
      throws IOException {
    require(moment);
    try (Hold _ = new Hold(archive, clock)) {
      Timeline timeline = archive.timeline();
      Iterator<Timeline.Route> routes = timeline.routes(moment).iterator();
      while (true) {
        Timeline.Route route = routes.next();
        Tally done = new Tally(progress, route.bytes());
        Replay opened;
        try {
          opened = open(route.base(), work, done);
        } catch (ProblemException e) {
          if (e.problem().kind() != Problem.Kind.CORRUPT || skipped == null || !routes.hasNext()) {
            throw withAdvice(e, route.base(), timeline);
          }
          skipped.accept(
              "skipping the base backup of "
                  + route.base().end().moment()
                  + " for an older one: "
                  + e.problem().message());
          continue;
        }
        try (Replay replay = opened) {
          Position end = replay(route, replay, moment, done, timeline);
          inspect.accept(replay);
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
  }

  private void require(Moment moment) {
    require(
        moment,
        (segment, times) ->
            read(segment)
                .read(
                    entry -> {
                      times.accept(entry.envelope().time());
                      return true;
                    }));
  }

  /// Reads the time of each entry of a segment.
  interface EntryTimes {
    void read(JournalSegment segment, LongConsumer times) throws IOException;
  }

  /// Checks that a restore point exists and is unambiguous, and that the key fits. Changes nothing.
  void require(Moment moment, EntryTimes entries) {
    Timeline timeline = archive.timeline();
    requireReadable(timeline.route(moment).base());
    if (!moment.isTimed()) {
      return;
    }
    Part last = Objects.requireNonNull(timeline.at(moment));
    TreeSet<Long> times = new TreeSet<>(List.of(last.from(), last.end().time()));
    if (last instanceof JournalSegment segment && !moment.has(last.end())) {
      try {
        entries.read(segment, times::add);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } catch (ProblemException e) {
        throw withAdvice(e, segment, timeline);
      }
    }
    Part next = timeline.after(moment);
    if (next != null) {
      times.add(next.from());
    }
    long time = moment.millis();
    new ClockSetbacks(archive, clock)
        .requireUnambiguous(
            time,
            new ClockSetbacks.Cut(Objects.requireNonNull(times.floor(time)), times.higher(time)));
  }

  /// Checks the key before a hold is written with it. Damage is reported when the base backup is
  /// used.
  private void requireReadable(BaseBackup base) {
    try {
      base.chunks(archive);
    } catch (ProblemException e) {
      if (e.problem().kind() != Problem.Kind.CORRUPT) {
        throw e;
      }
    }
  }

  private Replay open(BaseBackup base, Path work, Tally done) throws IOException {
    Disk.deleteTree(work);
    Files.createDirectories(work.toAbsolutePath().resolve("..").normalize());
    Disk.makeDirectory(work);
    fetch(base.chunks(archive), work, done);
    return new Replay(work, StoreOptions.DEFAULT);
  }

  /// Replays a route's journal and returns the position reached.
  private Position replay(
      Timeline.Route route, Replay replay, Moment moment, Tally done, Timeline timeline)
      throws IOException {
    for (JournalSegment segment : route.pieces()) {
      if (segment.end().entry() > replay.last().number()) {
        try {
          apply(segment, replay, moment);
        } catch (ProblemException e) {
          throw withAdvice(e, segment, timeline);
        }
      }
      done.add(segment.bytes());
    }
    replay.flush();
    return Position.of(replay.last());
  }

  /// Adds the latest restore point before a damaged part to an error, so that the operator gives up
  /// no more than necessary.
  static ProblemException withAdvice(ProblemException e, Part damaged, Timeline timeline) {
    Problem problem = e.problem();
    Instant before = Instant.ofEpochMilli(damaged.from() - 1);
    if (problem.kind() != Problem.Kind.CORRUPT || timeline.find(Moment.at(before)) == null) {
      return e;
    }
    return new ProblemException(
        new Problem(
            problem.code(),
            problem.kind(),
            problem.message() + "; the last restore point before the damage is " + before,
            problem.details()),
        e);
  }

  /// Reports progress.
  private static final class Tally {
    private final BiConsumer<Long, Long> progress;
    private final long all;
    private long done;

    Tally(BiConsumer<Long, Long> progress, long all) {
      this.progress = progress;
      this.all = all;
    }

    void add(long bytes) {
      done += bytes;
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
  PackedSegment read(JournalSegment segment) {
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
