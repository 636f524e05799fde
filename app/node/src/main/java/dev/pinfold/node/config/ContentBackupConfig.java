package dev.pinfold.node.config;

import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.volumes.spec.KeySource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The configuration of the content backup.
///
/// @param to the destination: a bucket URL or an absolute path
/// @param bucket the destination bucket; null if the destination is a directory
/// @param defaultCredentials whether the bucket is accessed with the AWS SDK's provider chain
/// @param key the encryption key; null disables encryption
/// @param keep the retention period of unpinned content
/// @param backfillRate the export limit for existing pins, in bytes per second
/// @param verifyRate the rate of re-reading, in bytes per second; 0 disables it
/// @param verifyEvery the least time for one round of re-reading
/// @param excludedClasses the storage classes whose content is not backed up
public record ContentBackupConfig(
    String to,
    @Nullable Bucket bucket,
    boolean defaultCredentials,
    @Nullable KeySource key,
    Duration keep,
    long backfillRate,
    long verifyRate,
    Duration verifyEvery,
    Set<String> excludedClasses) {
  static final String PREFIX = "backup.content.";

  /// Reads the keys. Returns null if no content backup is configured.
  static @Nullable ContentBackupConfig read(ConfigReader reader, BackupAccess access, Path data) {
    String to = BackupAccess.destination(reader, BackupSettings.CONTENT_TO, data);
    Duration keep = reader.get(BackupSettings.CONTENT_KEEP);
    ContentBackupConfig config =
        new ContentBackupConfig(
            to,
            access.bucket(to),
            access.defaultCredentials(),
            readKey(reader, access),
            keep == null ? reader.get(BackupSettings.KEEP_MOMENTS) : keep,
            reader.get(BackupSettings.CONTENT_BACKFILL_RATE),
            reader.get(BackupSettings.CONTENT_VERIFY_RATE),
            reader.get(BackupSettings.CONTENT_VERIFY_EVERY),
            readExcludedClasses(reader));
    if (!to.isEmpty()) {
      return config;
    }
    if (reader.sound(BackupSettings.CONTENT_TO)
        && reader.given().keySet().stream().anyMatch(key -> key.startsWith(PREFIX))) {
      reader.wrong(
          BackupSettings.CONTENT_TO,
          "must be set, because other backup.content keys are set",
          "a directory, s3://BUCKET/PREFIX");
    }
    return null;
  }

  private static @Nullable KeySource readKey(ConfigReader reader, BackupAccess access) {
    Boolean encrypt = reader.get(BackupSettings.CONTENT_ENCRYPT);
    if (Boolean.TRUE.equals(encrypt)
        && access.key() == null
        && reader.sound(BackupSettings.KEY_FILE, BackupSettings.KEY_COMMAND)) {
      reader.wrong(
          BackupSettings.CONTENT_ENCRYPT,
          "requires a key",
          "false, or true with backup.key-file or backup.key-command");
    }
    return Boolean.FALSE.equals(encrypt) ? null : access.key();
  }

  private static Set<String> readExcludedClasses(ConfigReader reader) {
    List<String> names = reader.get(BackupSettings.CONTENT_EXCLUDE_CLASSES);
    Set<String> declared = reader.get(Settings.CLASSES).keySet();
    for (String name : names) {
      if (!declared.contains(name) && reader.sound(Settings.CLASSES)) {
        reader.wrong(
            BackupSettings.CONTENT_EXCLUDE_CLASSES,
            "names the unknown storage class \"" + name + "\"",
            "classes that are declared in " + Settings.CLASSES.path());
      }
    }
    return Set.copyOf(names);
  }
}
