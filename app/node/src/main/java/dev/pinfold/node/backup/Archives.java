package dev.pinfold.node.backup;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.Export;
import dev.pinfold.backup.targets.AwsCredentialSource;
import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.ContentBackupConfig;
import dev.pinfold.volumes.keys.KeyBytes;
import dev.pinfold.volumes.keys.KeyReader;
import dev.pinfold.volumes.spec.KeySource;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Opens the configured backup archive.
public final class Archives {

  private Archives() {}

  /// Reads the encryption key and credentials, without contacting the destination.
  /// @throws ProblemException if the key or credentials are invalid
  public static Archive open(BackupConfig config) {
    return open(config.location());
  }

  static Archive open(BackupConfig.Location at) {
    byte[] key = key(at.key());
    return new Archive(target(at), key);
  }

  /// Reads an encryption key. Returns null if there is no source.
  /// @throws ProblemException if the key is invalid
  public static byte @Nullable [] key(@Nullable KeySource source) {
    if (source == null) {
      return null;
    }
    try (KeyBytes read = KeyReader.read(source)) {
      return read.copy();
    }
  }

  /// Returns the destination of the content backup, without contacting it.
  public static Target target(ContentBackupConfig config) {
    return target(config.to(), config.bucket(), config.defaultCredentials());
  }

  private static Target target(BackupConfig.Location at) {
    return target(at.to(), at.bucket(), at.defaultCredentials());
  }

  private static Target target(String to, @Nullable Bucket bucket, boolean defaultCredentials) {
    if (bucket == null) {
      return new DirectoryTarget(Path.of(to));
    }
    return defaultCredentials
        ? new S3Target(bucket, AwsCredentialSource.defaultChain())
        : new S3Target(bucket);
  }

  /// Returns whether the destination has the backup of a database or keyspace. Needs no encryption
  /// key.
  /// @throws ProblemException if the destination cannot be read
  static boolean isUsed(BackupConfig config) {
    try (Archive archive = new Archive(target(config.location()), null)) {
      return !archive.timeline().isEmpty() || !Export.list(archive).isEmpty();
    }
  }
}
