package dev.pinfold.node.config;

import dev.pinfold.backup.Pruning;
import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.volumes.spec.KeySource;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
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

  /// Reads the backup keys. Returns null if no backup is configured.
  /// @param shared whether several servers share the pin store
  static @Nullable BackupConfig read(ConfigReader reader, Path data, boolean shared) {
    String to = Objects.requireNonNullElse(reader.get(BackupSettings.TO), "");
    Path verifyIn = reader.get(BackupSettings.VERIFY_IN);
    Duration every = reader.get(BackupSettings.EVERY);
    BackupConfig config =
        new BackupConfig(
            to,
            bucket(reader, to),
            reader.get(BackupSettings.S3_DEFAULT_CREDENTIALS),
            key(reader),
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
      if (reader.sound(BackupSettings.TO)
          && reader.given().keySet().stream().anyMatch(BackupConfig::needsDestination)) {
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
    if (config.bucket == null && Path.of(to).startsWith(data.toAbsolutePath().normalize())) {
      reader.wrong(
          BackupSettings.TO,
          "is inside the data directory and would be lost with it",
          "a directory on another disk");
    }
    return config;
  }

  /// The key and the object store's settings also serve commands that name their own location.
  private static boolean needsDestination(String key) {
    return key.startsWith("backup.")
        && !key.startsWith("backup.key-")
        && !key.startsWith("backup.s3.");
  }

  private static @Nullable Bucket bucket(ConfigReader reader, String to) {
    URI endpoint = reader.get(BackupSettings.S3_ENDPOINT);
    String region = reader.get(BackupSettings.S3_REGION);
    Path authorities = reader.get(BackupSettings.S3_CA_FILE);
    Path credentials = reader.load(BackupSettings.S3_CREDENTIALS_FILE, file -> file);
    if (endpoint != null && endpoint.getUserInfo() != null) {
      reader.wrong(
          BackupSettings.S3_ENDPOINT, "must not contain credentials", "backup.s3.credentials-file");
    }
    if (credentials != null && reader.get(BackupSettings.S3_DEFAULT_CREDENTIALS)) {
      reader.wrong(
          BackupSettings.S3_DEFAULT_CREDENTIALS,
          "conflicts with backup.s3.credentials-file",
          "only one of the two keys");
    }
    if (authorities != null && endpoint != null && endpoint.getScheme().equals("http")) {
      reader.wrong(
          BackupSettings.S3_CA_FILE,
          "has no effect, because the endpoint does not use TLS",
          "null, or an endpoint with https://");
    }
    Matcher place = BackupSettings.S3.matcher(to);
    if (!place.matches()) {
      if (endpoint != null && !to.isEmpty()) {
        reader.wrong(
            BackupSettings.TO,
            "is a directory, but backup.s3.endpoint is set",
            "s3://BUCKET/PREFIX");
      }
      return null;
    }
    return new Bucket(
        place.group(1),
        place.group(2) == null ? "" : place.group(2) + "/",
        endpoint,
        region,
        authorities,
        credentials);
  }

  private static @Nullable KeySource key(ConfigReader reader) {
    Path file = reader.get(BackupSettings.KEY_FILE);
    List<String> command = reader.get(BackupSettings.KEY_COMMAND);
    if (command.isEmpty()) {
      return file == null ? null : new KeySource.InFile(file);
    }
    if (file != null) {
      reader.wrong(
          BackupSettings.KEY_COMMAND, "conflicts with backup.key-file", "only one of the two keys");
    }
    return new KeySource.OfCommand(command);
  }
}
