package dev.pinfold.replication.checkpoint;

import dev.pinfold.base.Disk;
import dev.pinfold.documents.Database;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Wire;
import dev.pinfold.replication.log.Position;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Sends checkpoints, with one rate limit shared by all transfers.
///
/// Safe for use by many threads.
public final class CheckpointSender {

  private final Database database;
  private final Path scratch;
  private final long bytesPerSecond;
  private final AtomicInteger sending = new AtomicInteger();

  /// The [System#nanoTime] at which the next bytes may be sent.
  private final AtomicLong due = new AtomicLong(System.nanoTime());

  /// @param scratch a temporary directory on the same file system as the database
  public CheckpointSender(Database database, Path scratch, long bytesPerSecond) {
    this.database = database;
    this.scratch = scratch;
    this.bytesPerSecond = bytesPerSecond;
  }

  /// Returns whether a checkpoint is being sent. Its receiver will need the log after it.
  public boolean isSending() {
    return sending.get() > 0;
  }

  /// Creates a checkpoint and sends it.
  ///
  /// @param position a log position that the database has reached
  public void send(Position position, Link link) throws IOException, InterruptedException {
    Path checkpoint = scratch.resolve("checkpoint-" + UUID.randomUUID());
    sending.incrementAndGet();
    try {
      database.checkpoint(checkpoint);
      SortedMap<String, Long> files = new TreeMap<>();
      try (DirectoryStream<Path> found = Files.newDirectoryStream(checkpoint)) {
        for (Path file : found) {
          files.put(file.getFileName().toString(), Files.size(file));
        }
      }
      link.send(Wire.encode(new Offer(position, files)));
      for (Map.Entry<String, Long> file : files.entrySet()) {
        send(checkpoint.resolve(file.getKey()), file.getValue(), link);
      }
    } finally {
      sending.decrementAndGet();
      Disk.deleteTree(checkpoint);
    }
  }

  private void send(Path file, long size, Link link) throws IOException, InterruptedException {
    Prefix theirs = link.receive(Prefix.class, Prefix.TIMEOUT);
    Prefix common = theirs.equals(Prefix.of(file, theirs.bytes())) ? theirs : Prefix.NONE;
    link.send(Wire.encode(common));
    try (InputStream in = Files.newInputStream(file)) {
      in.skipNBytes(common.bytes());
      int most = (int) Math.min(Prefix.CHUNK, bytesPerSecond / 8);
      for (long at = common.bytes(); at < size; at += most) {
        byte[] chunk = in.readNBytes((int) Math.min(most, size - at));
        pace(chunk.length);
        link.send(chunk);
      }
    }
    link.send(Wire.encode(common.bytes() == size ? common : Prefix.of(file, size)));
  }

  private void pace(int bytes) throws InterruptedException {
    long now = System.nanoTime();
    long takes = bytes * 1_000_000_000L / bytesPerSecond;
    TimeUnit.NANOSECONDS.sleep(
        due.updateAndGet(last -> (last - now > 0 ? last : now) + takes) - now);
  }
}
