package dev.pinfold.node.config;

import dev.pinfold.base.Disk;
import dev.pinfold.base.SecretPermissions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks the permissions of files that must be private: secrets, and the database with all owners'
/// names and metadata.
public final class PrivateFiles {

  private PrivateFiles() {}

  /// Returns the private files that other users can access, each with the command that fixes this.
  public static List<Open> openToAll(NodeConfig config) {
    Stream<Path> keys =
        Stream.concat(config.endpoints().stream(), Stream.of(config.gateway().endpoint()))
            .flatMap(endpoint -> Stream.ofNullable(endpoint.tls()))
            .map(TlsConfig::keyFile);
    if (config.replicated() != null && config.replicated().tls() != null) {
      keys = Stream.concat(keys, Stream.of(config.replicated().tls().key()));
    }
    List<Open> open = new ArrayList<>();
    Stream.concat(config.privateFiles().stream(), keys)
        .distinct()
        .filter(file -> SecretPermissions.areOpen(permissions(file)))
        .map(file -> new Open(file, SecretPermissions.COMMAND + " " + file))
        .forEach(open::add);
    Path database = config.databaseDirectory();
    // The database is protected if others cannot traverse the data directory.
    if (permissions(config.data()).contains(PosixFilePermission.OTHERS_EXECUTE)
        && permissions(database).contains(PosixFilePermission.OTHERS_EXECUTE)) {
      open.add(new Open(database, "chmod 700 " + database));
    }
    return open;
  }

  /// Returns whether root would own the data, although root shares the configuration with a group.
  /// That is the layout of a service with its own user.
  public static boolean isDataLeftToRoot(@Nullable Path configuration, Path data)
      throws IOException {
    return configuration != null
        && "root".equals(System.getProperty("user.name"))
        && Files.getAttribute(configuration, "unix:uid").equals(0)
        && !Files.getAttribute(configuration, "unix:gid").equals(0)
        && Files.getAttribute(Disk.closestExisting(data), "unix:uid").equals(0);
  }

  /// A file that other users can access.
  ///
  /// @param advice the command that restricts its permissions
  public record Open(Path file, String advice) {}

  private static Set<PosixFilePermission> permissions(Path file) {
    try {
      return Files.getPosixFilePermissions(file);
    } catch (IOException | UnsupportedOperationException _) {
      // Missing files are created private, and other file systems have no POSIX permissions.
      return Set.of();
    }
  }
}
