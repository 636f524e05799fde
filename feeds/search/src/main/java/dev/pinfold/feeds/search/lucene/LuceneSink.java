package dev.pinfold.feeds.search.lucene;

import dev.pinfold.base.Disk;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Pace;
import dev.pinfold.feeds.Sink;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.lucene.index.CorruptIndexException;
import org.apache.lucene.index.IndexFormatTooNewException;
import org.apache.lucene.index.IndexFormatTooOldException;
import org.jspecify.annotations.Nullable;

/// The files of the index, in `index` and, during a rebuild, `next` below a directory. They hold
/// nothing that the store has not: files that are damaged, or of another format, are made anew.
public final class LuceneSink implements Sink.Rebuildable {
  /// Changes with the fields of an [Entry].
  static final String FORMAT = "1";

  private static final System.Logger LOG = System.getLogger(LuceneSink.class.getName());
  private static final Pace PACE =
      new Pace(500, 4_000, Duration.ofMillis(500), Duration.ofSeconds(30));

  private final Path live;
  private final Path next;
  private final AtomicReference<@Nullable Moment> shown = new AtomicReference<>();

  public LuceneSink(Path directory) {
    this.live = directory.resolve("index");
    this.next = directory.resolve("next");
  }

  /// The newest moment with a reference to its reader; null while the index is not whole.
  @Nullable Moment acquire() {
    Moment moment = shown.get();
    while (moment != null && !moment.reader().tryIncRef()) {
      moment = shown.get();
    }
    return moment;
  }

  private void show(@Nullable Moment moment) {
    if (moment != null) {
      moment.reader().incRef();
    }
    Moment before = shown.getAndSet(moment);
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

  private static Copy open(Path path, Consumer<@Nullable Moment> show) throws IOException {
    Path home = Objects.requireNonNull(path.toAbsolutePath().getParent());
    // A server on CQL has nothing else in its data directory, which may not be there yet.
    Files.createDirectories(Objects.requireNonNullElse(home.getParent(), home));
    Disk.makeDirectory(home);
    try {
      return new LuceneCopy(path, show);
    } catch (CorruptIndexException
        | IndexFormatTooOldException
        | IndexFormatTooNewException
        | EOFException
        | NoSuchFileException
        | IllegalArgumentException e) {
      LOG.log(System.Logger.Level.WARNING, "the search index is made anew: " + e.getMessage());
      Disk.deleteTree(path);
      return new LuceneCopy(path, show);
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
  public void close() {}
}
