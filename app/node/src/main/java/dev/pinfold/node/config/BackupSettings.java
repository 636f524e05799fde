package dev.pinfold.node.config;

import dev.pinfold.volumes.spec.Grid;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The keys of the continuous backup.
final class BackupSettings {

  /// A bucket, and the prefix in it.
  static final Pattern S3 =
      Pattern.compile(
          "s3://([a-z0-9][a-z0-9.-]{1,62})(?:/((?:[\\w-][\\w.=-]*/)*[\\w-][\\w.=-]*))?/?");

  private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+]+:.*");
  private static final Duration YEAR = Duration.ofDays(366);
  private static final List<Setting<?>> DEFINED = new ArrayList<>();

  private BackupSettings() {}

  private static <T extends @Nullable Object> Setting<T> define(
      String name, ValueType<T> type, String fallback, String about) {
    Setting<T> setting = new Setting<>("backup." + name, type, fallback, about);
    DEFINED.add(setting);
    return setting;
  }

  /// A bucket as it is written, or the absolute path of a directory.
  static @Nullable String place(String text, Path base) {
    if (S3.matcher(text).matches()) {
      return text;
    }
    String path = text.replaceFirst("^file://(?=/)", "");
    if (SCHEME.matcher(path).matches()) {
      // Not shown: it may have credentials in it.
      throw new UnsuitableValueException("this is neither a directory nor a bucket with a prefix");
    }
    Path directory = ValueTypes.resolve(path, base);
    return directory == null ? null : directory.toAbsolutePath().normalize().toString();
  }

  static final Setting<@Nullable String> TO =
      define(
          "to",
          ValueTypes.protecting(
              ValueTypes.scalar(
                  "a place", "a directory, s3://BUCKET/PREFIX", BackupSettings::place)),
          "null",
          "Where it is kept: a place for this server alone, on another disk or in an object store."
              + " With null there is none.");
  static final Setting<@Nullable Path> KEY_FILE =
      define(
          "key-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "The key with which everything is encrypted before it leaves: 32 bytes, or 64 hexadecimal"
              + " digits. Keep a copy elsewhere: nothing comes back without it.");
  static final Setting<List<String>> KEY_COMMAND =
      define(
          "key-command",
          ValueTypes.list(ValueTypes.matching(Pattern.compile(".+"), "a word", "any text")),
          "[]",
          "A program that prints the key, and its arguments, instead.");
  static final Setting<Boolean> RESTORE_IF_EMPTY =
      define(
          "restore-if-empty",
          ValueTypes.flag(),
          "false",
          "Whether a server without a database begins with the newest moment of the backup.");
  static final Setting<Duration> EVERY =
      define(
          "every",
          ValueTypes.duration(Duration.ofMillis(100), Duration.ofHours(1)),
          "1s",
          "How often changes are archived: about so much is lost with the disk.");
  static final Setting<Duration> BASE_EVERY =
      define(
          "base-every",
          ValueTypes.duration(Duration.ofSeconds(1), YEAR),
          "1d",
          "How often the tables that the archive lacks are copied; sooner after many changes.");
  static final Setting<Duration> KEEP_MOMENTS =
      define(
          "keep-moments",
          ValueTypes.duration(Duration.ofSeconds(1), YEAR.multipliedBy(10)),
          "7d",
          "How far back every moment can be restored.");
  static final Setting<Grid> KEEP_BASES =
      define(
          "keep-bases",
          ValueTypes.problematic(
              "a grid", "COUNTxSPAN, from fine to coarse, with | between", Grid::parse),
          "4x1w | 6x30d",
          "Which older copies of the tables are kept: one of each span.");
  static final Setting<Duration> VERIFY_EVERY =
      define(
          "verify-every",
          ValueTypes.duration(Duration.ZERO, YEAR),
          "1d",
          "How often the server restores it for a trial, and compares. 0s is never.");
  static final Setting<@Nullable Path> VERIFY_IN =
      define(
          "verify-in",
          ValueTypes.optional(ValueTypes.path()),
          "null",
          "A directory with room for that, twice the size of the database; null for the data directory.");
  static final Setting<Long> JOURNAL_MAX =
      define(
          "journal-max",
          ValueTypes.size(1 << 20, 1L << 42),
          "4GiB",
          "How much of the journal waits on the local disk while the archive is away. Beyond that the"
              + " backup gets a gap, and a new base.");
  static final Setting<Duration> LEASE =
      define(
          "lease",
          ValueTypes.duration(Duration.ofSeconds(1), Duration.ofHours(1)),
          "30s",
          "For how long the archive stays that of a server that is gone.");
  static final Setting<@Nullable URI> S3_ENDPOINT =
      define(
          "s3.endpoint",
          ValueTypes.protecting(ValueTypes.httpUri()),
          "null",
          "The address of the object store; null for Amazon's.");
  static final Setting<String> S3_REGION =
      define(
          "s3.region",
          ValueTypes.matching(
              Pattern.compile("[A-Za-z0-9-]{1,64}"), "a region", "a name such as eu-central-1"),
          "us-east-1",
          "The region of the bucket.");
  static final Setting<@Nullable Path> S3_CREDENTIALS_FILE =
      define(
          "s3.credentials-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "A file like ~/.aws/credentials, whose profile \"default\" counts; null for the variables"
              + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.");
  static final Setting<@Nullable Path> S3_CA_FILE =
      define(
          "s3.ca-file",
          ValueTypes.protecting(ValueTypes.file()),
          "null",
          "The authorities that vouch for the object store, as PEM; null for those that Java trusts.");

  static final List<Setting<?>> ALL = List.copyOf(DEFINED);
}
