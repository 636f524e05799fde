package dev.pinfold.replication.checkpoint;

import dev.pinfold.base.Sha256;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;

/// The length and digest of the beginning of a file, or of the whole file.
record Prefix(long bytes, String sha256) {

  static final Prefix NONE = new Prefix(0, "");

  /// The number of bytes read and sent at a time.
  static final int CHUNK = 256 << 10;

  /// The timeout for one frame. It allows for creating a checkpoint or hashing an SST file.
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// Hashes at most the given number of bytes from the start of a file.
  static Prefix of(Path file, long bytes) throws IOException {
    long left = bytes;
    try (InputStream in = Files.newInputStream(file)) {
      MessageDigest digest = Sha256.newDigest();
      byte[] chunk = new byte[CHUNK];
      for (int read;
          (read = in.readNBytes(chunk, 0, (int) Math.min(CHUNK, left))) > 0;
          left -= read) {
        digest.update(chunk, 0, read);
      }
      return new Prefix(bytes - left, HexFormat.of().formatHex(digest.digest()));
    }
  }
}
