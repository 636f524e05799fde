package dev.pinfold.node.config;

import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.SettingGroup;
import dev.pinfold.node.config.value.UnsuitableValueException;
import dev.pinfold.node.config.value.ValueType;
import dev.pinfold.node.config.value.ValueTypes;
import dev.pinfold.volumes.spec.Grid;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The `backup.*` configuration keys.
final class BackupSettings {

  /// Matches a bucket name and an optional prefix.
  static final Pattern S3 =
      Pattern.compile(
          "s3://([a-z0-9][a-z0-9.-]{1,62})(?:/((?:[\\w-][\\w.=-]*/)*[\\w-][\\w.=-]*))?/?");

  private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+]+:.*");
  private static final Duration YEAR = Duration.ofDays(366);
  private static final SettingGroup KEYS = new SettingGroup("backup.");

  private BackupSettings() {}

  /// Returns a bucket URL unchanged, or a directory as an absolute path.
  static @Nullable String place(String text, Path base) {
    if (S3.matcher(text).matches()) {
      return text;
    }
    String path = text.replaceFirst("^file://(?=/)", "");
    if (SCHEME.matcher(path).matches()) {
      // Do not echo the value: it may contain credentials.
      throw new UnsuitableValueException("must be a directory or an S3 bucket URL");
    }
    Path directory = ValueTypes.resolve(path, base);
    return directory == null ? null : directory.toAbsolutePath().normalize().toString();
  }

  static final ValueType<@Nullable String> DESTINATION =
      ValueTypes.protecting(
          ValueTypes.scalar(
              "a backup destination", "a directory, s3://BUCKET/PREFIX", BackupSettings::place));

  static final Setting<@Nullable String> TO =
      KEYS.define(
          "to",
          DESTINATION,
          "null",
          "Backup destination for pins and documents: a directory on another disk, or a location in an S3-compatible"
              + " object store. Only the servers of one cluster or keyspace may share it. null"
              + " disables backups.");
  static final Setting<@Nullable Path> KEY_FILE =
      KEYS.define(
          "key-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "File with the key for client-side encryption of the backup: 32 bytes or 64"
              + " hexadecimal digits. Keep a copy elsewhere, because the backup cannot be"
              + " restored without it.");
  static final Setting<List<String>> KEY_COMMAND =
      KEYS.define(
          "key-command",
          ValueTypes.list(ValueTypes.matching(Pattern.compile(".+"), "an argument", "any string")),
          "[]",
          "Command and arguments that print the encryption key. An alternative to"
              + " backup.key-file.");
  static final Setting<Boolean> RESTORE_IF_EMPTY =
      KEYS.define(
          "restore-if-empty",
          ValueTypes.flag(),
          "false",
          "Restore the latest backup at startup if the server has no database. A cluster"
              + " restores only if all of its members are running and empty.");
  static final Setting<Duration> EVERY =
      KEYS.define(
          "every",
          ValueTypes.duration(Duration.ofMillis(100), Duration.ofHours(1)),
          "1s",
          "Interval for archiving changes. This is roughly how much data is lost if the disk"
              + " fails (the recovery point objective).");
  static final Setting<Duration> BASE_EVERY =
      KEYS.define(
          "base-every",
          ValueTypes.duration(Duration.ofSeconds(1), YEAR),
          "1d",
          "Interval between base backups, which copy only the table files that the archive"
              + " lacks. Heavy write traffic triggers one sooner. With the CQL store, the interval"
              + " between full backups.");
  static final Setting<Duration> KEEP_MOMENTS =
      KEYS.define(
          "keep-moments",
          ValueTypes.duration(Duration.ofSeconds(1), YEAR.multipliedBy(10)),
          "7d",
          "Point-in-time recovery window: how far back any point in time can be restored."
              + " With the CQL store, how long every backup is kept.");
  static final Setting<Grid> KEEP_BASES =
      KEYS.define(
          "keep-bases",
          ValueTypes.problematic(
              "a retention grid",
              "COUNTxSPAN terms from finest to coarsest, separated by |",
              Grid::parse),
          "4x1w | 6x30d",
          "Retention of older base backups. Each COUNTxSPAN term keeps one base backup per"
              + " SPAN, COUNT times.");
  static final Setting<Duration> VERIFY_EVERY =
      KEYS.define(
          "verify-every",
          ValueTypes.duration(Duration.ZERO, YEAR),
          "1d",
          "Interval between automatic test restores, which are compared with the live"
              + " database. 0s disables them.");
  static final Setting<@Nullable Path> VERIFY_IN =
      KEYS.define(
          "verify-in",
          ValueTypes.optional(ValueTypes.path()),
          "null",
          "Directory for test restores. It needs free space of twice the database size. null"
              + " uses the data directory.");
  static final Setting<Long> JOURNAL_MAX =
      KEYS.define(
          "journal-max",
          ValueTypes.size(1 << 20, 1L << 42),
          "4GiB",
          "Maximum size of the unarchived journal kept on the local disk while the archive is"
              + " unavailable. Beyond this size the backup has a gap and needs a new base"
              + " backup.");
  static final Setting<Duration> LEASE =
      KEYS.define(
          "lease",
          ValueTypes.duration(Duration.ofSeconds(1), Duration.ofHours(1)),
          "30s",
          "How long the archive stays locked to a server that has stopped renewing its lease.");
  static final Setting<@Nullable URI> S3_ENDPOINT =
      KEYS.define(
          "s3.endpoint",
          ValueTypes.protecting(ValueTypes.httpUri()),
          "null",
          "URL of the S3-compatible object store. null uses Amazon S3.");
  static final Setting<String> S3_REGION =
      KEYS.define(
          "s3.region",
          ValueTypes.matching(
              Pattern.compile("[A-Za-z0-9-]{1,64}"), "a region", "a name such as eu-central-1"),
          "us-east-1",
          "Region of the bucket.");
  static final Setting<@Nullable Path> S3_CREDENTIALS_FILE =
      KEYS.define(
          "s3.credentials-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "Credentials file in the format of ~/.aws/credentials; its \"default\" profile is"
              + " used, and changes take effect without a restart. null uses the environment"
              + " variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.");
  static final Setting<Boolean> S3_DEFAULT_CREDENTIALS =
      KEYS.define(
          "s3.default-credentials",
          ValueTypes.flag(),
          "false",
          "Use the default credentials provider chain of the AWS SDK, which includes web"
              + " identity, container and instance roles. It contacts STS or the instance"
              + " metadata service.");
  static final Setting<@Nullable Path> S3_CA_FILE =
      KEYS.define(
          "s3.ca-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "PEM file with the CA certificates for verifying the object store. null uses the"
              + " JVM's trust store.");

  static final Setting<@Nullable String> CONTENT_TO =
      KEYS.define(
          "content.to",
          DESTINATION,
          "null",
          "Destination for the content of pins, as CAR files: a directory on another disk, or a"
              + " location in an S3-compatible object store. It works with or without backup.to, and"
              + " uses the keys under backup.s3. null disables the content backup.");
  static final Setting<@Nullable Duration> CONTENT_KEEP =
      KEYS.define(
          "content.keep",
          ValueTypes.optional(ValueTypes.duration(Duration.ofSeconds(1), YEAR.multipliedBy(10))),
          "null",
          "Retention period of unpinned content. null uses backup.keep-moments.");
  static final Setting<@Nullable Boolean> CONTENT_ENCRYPT =
      KEYS.define(
          "content.encrypt",
          ValueTypes.optional(ValueTypes.flag()),
          "null",
          "Encrypt the content with the key in backup.key-file or backup.key-command. Kubo can"
              + " import encrypted files only after they are decrypted. null encrypts if a key is"
              + " set.");
  static final Setting<Long> CONTENT_BACKFILL_RATE =
      KEYS.define(
          "content.backfill-rate",
          ValueTypes.size(1 << 10, 1L << 40),
          "32MiB",
          "Maximum bytes per second at which existing pins are exported. New pins are not limited.");
  static final Setting<Long> CONTENT_VERIFY_RATE =
      KEYS.define(
          "content.verify-rate",
          ValueTypes.size(0, 1L << 40),
          "64KiB",
          "Maximum bytes per second that are read back from the destination to detect damage. 0"
              + " disables these reads.");
  static final Setting<Duration> CONTENT_VERIFY_EVERY =
      KEYS.define(
          "content.verify-every",
          ValueTypes.duration(Duration.ZERO, YEAR),
          "30d",
          "Minimum interval at which the whole content backup is read back.");
  static final Setting<List<String>> CONTENT_EXCLUDE_CLASSES =
      KEYS.define(
          "content.exclude-classes",
          ValueTypes.list(
              ValueTypes.matching(
                  Pattern.compile(".+"), "a class name", "the name of a storage class")),
          "[]",
          "Storage classes whose content is not backed up. A CID is still backed up if one of its"
              + " requests is outside these classes.");

  static final List<Setting<?>> ALL = List.copyOf(KEYS.all());
}
