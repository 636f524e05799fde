package dev.pinfold.node.log;

import dev.pinfold.base.Disk;
import dev.pinfold.base.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends lines to a file on a background thread, so that callers never wait for the disk.
/// A full file is rotated to `FILE.1`, `FILE.2` and so on, and the oldest is deleted. The file is
/// reopened for each batch, so external log rotation also works. The first write failure is logged.
/// Lines that cannot be written, or that arrive too fast, are dropped, and a line in the file
/// records how many.
/// Thread-safe.
public final class LineFile implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(LineFile.class);

  private static final long BYTES_MAX = 64L << 20;
  private static final int FILES_MAX = 5;
  private static final int WAITING_MAX = 4_096;
  private static final long PATIENCE_SECONDS = 5;

  /// The sentinel that stops the thread. Real lines never contain a line break.
  private static final String END = "\n";

  private final Path file;
  private final long bytesMax;
  private final BlockingQueue<String> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
  private final AtomicLong lost = new AtomicLong();
  private final Thread thread;

  /// Accessed by the writer thread only.
  private boolean failing;

  private LineFile(Path file, long bytesMax) {
    this.file = file;
    this.bytesMax = bytesMax;
    this.thread =
        Thread.ofPlatform()
            .name("lines of " + file.getFileName())
            .daemon()
            .unstarted(Threads.restarting(this::run));
  }

  /// Creates the file and its directory. A failure is logged.
  public static LineFile open(Path file) {
    return open(file, BYTES_MAX);
  }

  /// @param bytesMax the rotation size, which one batch may exceed
  static LineFile open(Path file, long bytesMax) {
    LineFile lines = new LineFile(file, bytesMax);
    lines.append(List.of());
    lines.thread.start();
    return lines;
  }

  /// Queues a line, which must not contain a line break.
  public void write(String line) {
    if (!waiting.offer(line)) {
      lost.incrementAndGet();
    }
  }

  private void run() {
    List<String> batch = new ArrayList<>();
    try {
      while (true) {
        batch.add(waiting.take());
        waiting.drainTo(batch);
        boolean ends = batch.remove(END);
        append(batch);
        batch.clear();
        if (ends) {
          return;
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  void append(List<String> batch) {
    long missing = lost.getAndSet(0);
    StringBuilder text = new StringBuilder();
    if (missing > 0) {
      text.append("# ").append(missing).append(" lines were lost\n");
    }
    batch.forEach(line -> text.append(line).append('\n'));
    try {
      append(text.toString().getBytes(StandardCharsets.UTF_8));
      failing = false;
    } catch (IOException e) {
      lost.addAndGet(missing + batch.size());
      if (!failing) {
        failing = true;
        LOG.atWarn()
            .addKeyValue("file", file)
            .addKeyValue("reason", e)
            .log("cannot write to the log file; dropping lines until it is writable");
      }
    }
  }

  private void append(byte[] lines) throws IOException {
    if (Files.notExists(file)) {
      Files.createDirectories(file.toAbsolutePath().getParent());
    } else if (Files.size(file) > 0 && Files.size(file) + lines.length > bytesMax) {
      rename();
    }
    try (FileChannel channel =
        Disk.openPrivate(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      long before = channel.size();
      ByteBuffer left = ByteBuffer.wrap(lines);
      try {
        while (left.hasRemaining()) {
          channel.write(left);
        }
      } catch (IOException e) {
        // Remove any partially written line.
        channel.truncate(before);
        throw e;
      }
    }
  }

  private void rename() throws IOException {
    for (int number = FILES_MAX - 1; number > 0; number--) {
      Path from = number == 1 ? file : numbered(number - 1);
      if (Files.exists(from)) {
        Files.move(from, numbered(number), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private Path numbered(int number) {
    return file.resolveSibling(file.getFileName() + "." + number);
  }

  /// Flushes the queued lines, waiting a few seconds at most.
  @Override
  public void close() {
    try {
      if (waiting.offer(END, PATIENCE_SECONDS, TimeUnit.SECONDS)) {
        thread.join(TimeUnit.SECONDS.toMillis(PATIENCE_SECONDS));
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
