package dev.pinfold.node.config;

import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.volumes.spec.KeySource;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/// The object store settings and the key, which the backups of pins and of content share.
record BackupAccess(
    @Nullable URI endpoint,
    String region,
    @Nullable Path authorities,
    @Nullable Path credentials,
    boolean defaultCredentials,
    @Nullable KeySource key) {

  static BackupAccess read(ConfigReader reader) {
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

    if (endpoint != null) {
      requireBucket(reader);
    }
    return new BackupAccess(
        endpoint,
        region,
        authorities,
        credentials,
        reader.get(BackupSettings.S3_DEFAULT_CREDENTIALS),
        readKey(reader));
  }

  /// Rejects an endpoint that no destination uses, because a bucket name was taken for a path.
  private static void requireBucket(ConfigReader reader) {
    Setting<?> directory = null;
    for (Setting<@Nullable String> setting :
        List.of(BackupSettings.CONTENT_TO, BackupSettings.TO)) {
      String to = reader.get(setting);
      if (to != null) {
        if (BackupSettings.S3.matcher(to).matches()) {
          return;
        }
        directory = setting;
      }
    }
    if (directory != null) {
      reader.wrong(
          directory, "is a directory, but backup.s3.endpoint is set", "s3://BUCKET/PREFIX");
    }
  }

  BackupConfig.Location at(String to) {
    return new BackupConfig.Location(to, bucket(to), defaultCredentials, key);
  }

  /// Returns the bucket of a destination, or null if the destination is a directory.
  @Nullable Bucket bucket(String to) {
    Matcher place = BackupSettings.S3.matcher(to);
    if (!place.matches()) {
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

  /// Reads a destination. Returns an empty string if it is not set.
  static String destination(ConfigReader reader, Setting<@Nullable String> setting, Path data) {
    String to = reader.get(setting);
    if (to == null) {
      return "";
    }
    if (Path.of(to).startsWith(data.toAbsolutePath().normalize())) {
      reader.wrong(
          setting,
          "is inside the data directory and would be lost with it",
          "a directory on another disk");
    }
    return to;
  }

  private static @Nullable KeySource readKey(ConfigReader reader) {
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
