package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.volumes.keys.KeyBytes;
import dev.pinfold.volumes.keys.KeyReader;
import dev.pinfold.volumes.spec.KeySource;
import java.nio.file.Path;

/// Opens the configured backup archive.
public final class Archives {

  private Archives() {}

  /// Reads the encryption key and credentials, without contacting the destination.
  /// @throws ProblemException if the key or credentials are invalid
  public static Archive open(BackupConfig config) {
    KeySource source = config.key();
    byte[] key = null;
    if (source != null) {
      try (KeyBytes read = KeyReader.read(source)) {
        key = read.copy();
      }
    }
    Bucket bucket = config.bucket();
    return new Archive(
        bucket == null ? new DirectoryTarget(Path.of(config.to())) : new S3Target(bucket), key);
  }
}
