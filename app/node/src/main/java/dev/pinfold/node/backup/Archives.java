package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.targets.AwsCredentialSource;
import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.backup.targets.Target;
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
    return new Archive(target(config), key);
  }

  private static Target target(BackupConfig config) {
    Bucket bucket = config.bucket();
    if (bucket == null) {
      return new DirectoryTarget(Path.of(config.to()));
    }
    return config.defaultCredentials()
        ? new S3Target(bucket, AwsCredentialSource.defaultChain())
        : new S3Target(bucket);
  }

  /// Returns whether the destination has the backup of a database. Needs no encryption key.
  /// @throws ProblemException if the destination cannot be read
  static boolean isUsed(BackupConfig config) {
    try (Archive archive = new Archive(target(config), null)) {
      return !archive.timeline().isEmpty();
    }
  }
}
