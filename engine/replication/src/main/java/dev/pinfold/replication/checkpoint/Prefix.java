package dev.pinfold.replication.checkpoint;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;

/// The beginning of a file, or all of it.
record Prefix(long bytes, String sha256) {

  static final Prefix NONE = new Prefix(0, "");

  /// What is read and sent at a time.
  static final int CHUNK = 256 << 10;

  /// For a frame: a checkpoint is made meanwhile, or a table is read.
  static final Duration PATIENCE = Duration.ofSeconds(60);

  /// Reads at most so many bytes.
  static Prefix of(Path file, long bytes) throws IOException {
    long left = bytes;
    try (InputStream in = Files.newInputStream(file)) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      byte[] chunk = new byte[CHUNK];
      for (int read;
          (read = in.readNBytes(chunk, 0, (int) Math.min(CHUNK, left))) > 0;
          left -= read) {
        digest.update(chunk, 0, read);
      }
      return new Prefix(bytes - left, HexFormat.of().formatHex(digest.digest()));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java has SHA-256", e);
    }
  }
}
