package dev.pinfold.node.config;

import dev.pinfold.backup.Pruning;
import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.pinbackup.BackupSchedule;
import dev.pinfold.volumes.spec.KeySource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The configuration of the backup of the pin store.
/// @param to the destination: a bucket URL or an absolute path
/// @param bucket the destination bucket; null if the destination is a directory
/// @param defaultCredentials whether the bucket is accessed with the AWS SDK's provider chain
/// @param key the encryption key; null disables encryption
/// @param verifyEvery the interval of test restores; zero disables them
/// @param verifyIn the parent directory for test restores
/// @param journalBytes the limit on unarchived journal data on the local disk
public record BackupConfig(
    String to,
    @Nullable Bucket bucket,
    boolean defaultCredentials,
    @Nullable KeySource key,
    boolean restoreIfEmpty,
    Duration every,
    Duration baseEvery,
    Pruning.Policy keep,
    Duration verifyEvery,
    Path verifyIn,
    long journalBytes,
    Duration lease) {

  /// The place of a backup, and the credentials and key that open it.
  ///
  /// @param bucket null if `to` is a directory
  public record Location(
      String to, @Nullable Bucket bucket, boolean defaultCredentials, @Nullable KeySource key) {}

  public Location location() {
    return new Location(to, bucket, defaultCredentials, key);
  }

  public BackupSchedule schedule() {
    return new BackupSchedule(every, baseEvery, keep, verifyEvery, verifyIn, lease, key != null);
  }

  /// Reads the backup keys. Returns null if no backup is configured.
  /// @param shared whether several servers share the pin store
  static @Nullable BackupConfig read(
      ConfigReader reader, BackupAccess access, Path data, boolean shared) {
    String to = BackupAccess.destination(reader, BackupSettings.TO, data);
    Path verifyIn = reader.get(BackupSettings.VERIFY_IN);
    Duration every = reader.get(BackupSettings.EVERY);
    BackupConfig config =
        new BackupConfig(
            to,
            access.bucket(to),
            access.defaultCredentials(),
            access.key(),
            reader.get(BackupSettings.RESTORE_IF_EMPTY),
            every,
            reader.get(BackupSettings.BASE_EVERY),
            new Pruning.Policy(
                reader.get(BackupSettings.KEEP_MOMENTS), reader.get(BackupSettings.KEEP_BASES)),
            reader.get(BackupSettings.VERIFY_EVERY),
            verifyIn == null ? data : verifyIn,
            reader.get(BackupSettings.JOURNAL_MAX),
            // The lease is renewed only when changes are archived, so it must span several
            // intervals.
            Collections.max(List.of(reader.get(BackupSettings.LEASE), every.multipliedBy(3))));
    if (to.isEmpty()) {
      boolean hasContent = reader.get(BackupSettings.CONTENT_TO) != null;
      if (reader.sound(BackupSettings.TO)
          && reader.given().keySet().stream().anyMatch(key -> needsDestination(key, hasContent))) {
        reader.wrong(
            BackupSettings.TO,
            "must be set, because other backup keys are set",
            "a directory, s3://BUCKET/PREFIX");
      }
      return null;
    }
    if (shared && config.restoreIfEmpty) {
      reader.wrong(
          BackupSettings.RESTORE_IF_EMPTY,
          "is not supported by the CQL store",
          "false; restore a keyspace with \"pinfold restore\"");
    }

    return config;
  }

  /// The key and the object store's settings also serve commands that name their own location.
  private static boolean needsDestination(String key, boolean hasContent) {
    if (key.equals(BackupSettings.KEEP_MOMENTS.path())) {
      return !hasContent;
    }
    return key.startsWith("backup.")
        && !key.startsWith(ContentBackupConfig.PREFIX)
        && !key.startsWith("backup.key-")
        && !key.startsWith("backup.s3.");
  }
}
