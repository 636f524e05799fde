package dev.pinfold.feeds.search.lucene;

import dev.pinfold.base.Disk;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.sources.PinSource;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.IndexFormatTooNewException;
import org.apache.lucene.index.IndexFormatTooOldException;
import org.jspecify.annotations.Nullable;

/// The embedded search index, stored in the subdirectory `index` and, during a rebuild, in `next`.
/// It contains only derived data, so damaged files and files in another format are recreated.
public final class LuceneSink implements Sink.Rebuildable {
  /// Changes with the fields of an [Entry].
  static final String FORMAT = "1";

  private static final System.Logger LOG = System.getLogger(LuceneSink.class.getName());

  /// Each refresh writes a segment. A long pause is safe, because queries add the later changes.
  private static final Pace PACE =
      new Pace(500, 4_000, Duration.ofSeconds(2), Duration.ofSeconds(30));

  /// How long after a restart searches wait for an existing index to catch up.
  /// Otherwise each would scan the store for many seconds, and slow down the index as well.
  private static final Duration RESUME_TIMEOUT = Duration.ofSeconds(10);

  private final PinSource pins;
  private final Path live;
  private final Path next;
  private final AtomicReference<@Nullable IndexSnapshot> shown = new AtomicReference<>();
  private final long resumeDeadline = System.nanoTime() + RESUME_TIMEOUT.toNanos();
  private final CountDownLatch resuming;

  /// @param pins supplies the requests that are truncated in rows
  public LuceneSink(Path directory, PinSource pins) {
    this.pins = pins;
    this.live = directory.resolve("index");
    this.next = directory.resolve("next");
    this.resuming = new CountDownLatch(Files.exists(live) ? 1 : 0);
  }

  /// Returns the newest snapshot and retains its reader, or null while the index is incomplete.
  @Nullable IndexSnapshot acquire() {
    try {
      boolean _ = resuming.await(resumeDeadline - System.nanoTime(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return null;
    }
    IndexSnapshot moment = shown.get();
    while (moment != null && !moment.reader().tryIncRef()) {
      moment = shown.get();
    }
    return moment;
  }

  private void show(@Nullable IndexSnapshot moment) {
    if (moment != null) {
      moment.reader().incRef();
    }
    IndexSnapshot before = shown.getAndSet(moment);
    resuming.countDown();
    try {
      if (before != null) {
        before.reader().decRef();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Pace pace() {
    return PACE;
  }

  @Override
  public Copy open() throws IOException {
    return open(live, this::show);
  }

  private Copy open(Path path, Consumer<@Nullable IndexSnapshot> show) throws IOException {
    Path home = Objects.requireNonNull(path.toAbsolutePath().getParent());
    // A server on CQL has nothing else in its data directory, which may not be there yet.
    Files.createDirectories(Objects.requireNonNullElse(home.getParent(), home));
    Disk.makeDirectory(home);
    try {
      return new LuceneCopy(path, pins, show);
    } catch (CorruptIndexException
        | IndexFormatTooOldException
        | IndexFormatTooNewException
        | EOFException
        | NoSuchFileException
        | IllegalArgumentException e) {
      LOG.log(
          System.Logger.Level.WARNING, "recreating the unreadable search index: " + e.getMessage());
      Disk.deleteTree(path);
      return new LuceneCopy(path, pins, show);
    }
  }

  @Override
  public Copy openNext() throws IOException {
    return open(next, _ -> {});
  }

  @Override
  public void promote() throws IOException {
    Disk.deleteTree(live);
    Files.move(next, live);
  }

  @Override
  public void dropNext() throws IOException {
    Disk.deleteTree(next);
  }

  @Override
  public void close() {
    resuming.countDown();
  }
}
