package dev.pinfold.replication.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pinfold.base.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/// The file `raft-meta`, in which Ratis stores a member's term and vote.
///
/// If Ratis cannot write a new version because the disk is full, it replaces the file with an empty
/// one. A member that forgets its vote cannot rejoin without a majority, and the disks of all
/// members tend to fill up together. A spare file therefore reserves the space to restore it.
///
/// @param directory the directory of the Raft log
record VoteFile(Path directory) {

  private static final int SPARE_BYTES = 512;

  private Path file() {
    return directory.resolve("raft-meta");
  }

  private Path spare() {
    return directory.resolve("raft-meta.spare");
  }

  boolean exists() {
    return Files.exists(file());
  }

  boolean isEmpty() {
    return exists() && file().toFile().length() == 0;
  }

  void reserveSpare() throws IOException {
    if (!Files.exists(spare())) {
      Disk.replace(spare(), "\n".repeat(SPARE_BYTES).getBytes(UTF_8));
    }
  }

  /// Replaces the file without allocating space. Ratis must not be running.
  ///
  /// @param votedFor a voter id, or empty
  void restore(long term, String votedFor) throws IOException {
    String properties = "term=" + term + "\nvotedFor=" + votedFor + "\n";
    // The padding covers whatever an interrupted attempt has written.
    String padded = properties + "\n".repeat(SPARE_BYTES - properties.length());
    Files.writeString(spare(), padded, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    Files.move(spare(), file(), StandardCopyOption.ATOMIC_MOVE);
    Disk.sync(directory);
  }
}
