package dev.pinfold.replication.checkpoint;

import dev.pinfold.base.Disk;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Wire;
import dev.pinfold.replication.log.Position;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Receives a checkpoint into a directory. Reuses data from an interrupted attempt, and SST files
/// that the member's own database already has.
///
/// @param own the member's database directory, which need not exist
/// @param received counts the bytes received
public record CheckpointReceiver(Path incoming, Path own, AtomicLong received) {

  private static final Pattern NAME = Pattern.compile("\\w[\\w.-]{0,100}");
  private static final String TABLE = ".sst";

  /// Receives the checkpoint. On return, every file is synced and verified against the sender's.
  ///
  /// @param accept throws to reject a checkpoint at the offered position
  public Position receive(Link link, Consumer<Position> accept) throws IOException {
    Offer offer = link.receive(Offer.class, Prefix.TIMEOUT);
    accept.accept(offer.position());
    Disk.makeDirectory(incoming);
    try (DirectoryStream<Path> found = Files.newDirectoryStream(incoming)) {
      for (Path file : found) {
        if (!offer.files().containsKey(file.getFileName().toString())) {
          Disk.deleteTree(file);
        }
      }
    }
    for (Map.Entry<String, Long> file : offer.files().entrySet()) {
      if (!NAME.matcher(file.getKey()).matches()) {
        throw new IOException("invalid file name in checkpoint: " + file.getKey());
      }
      receive(file.getKey(), file.getValue(), link);
    }
    Disk.sync(incoming);
    return offer.position();
  }

  private void receive(String name, long size, Link link) throws IOException {
    Path file = incoming.resolve(name);
    Path mine = own.resolve(name);
    if (!Files.exists(file) && name.endsWith(TABLE) && mine.toFile().length() == size) {
      Files.createLink(file, mine);
    }
    link.send(Wire.encode(Files.exists(file) ? Prefix.of(file, Long.MAX_VALUE) : Prefix.NONE));
    Prefix common = link.receive(Prefix.class, Prefix.TIMEOUT);
    long at = common.bytes();
    if (at == 0) {
      Files.deleteIfExists(file);
    }
    try (OutputStream out =
        Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      while (at < size) {
        byte[] chunk = link.receive(Prefix.TIMEOUT);
        out.write(chunk);
        at += chunk.length;
        received.addAndGet(chunk.length);
      }
    }
    Disk.sync(file);
    Prefix whole = common.bytes() == size ? common : Prefix.of(file, Long.MAX_VALUE);
    if (!whole.equals(link.receive(Prefix.class, Prefix.TIMEOUT))) {
      throw new IOException(file + " does not match the sender's checksum");
    }
  }
}
