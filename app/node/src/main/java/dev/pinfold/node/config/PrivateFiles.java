package dev.pinfold.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// What is the server's own: files with secrets, and the database with the names and metadata of
/// all owners.
public final class PrivateFiles {

  private PrivateFiles() {}

  /// Those that every user of this machine can read, each with the command that closes it.
  public static List<Open> openToAll(NodeConfig config) {
    Stream<Path> keys =
        config.endpoints().stream()
            .flatMap(endpoint -> Stream.ofNullable(endpoint.tls()))
            .map(TlsConfig::keyFile);
    if (config.replicated() != null && config.replicated().tls() != null) {
      keys = Stream.concat(keys, Stream.of(config.replicated().tls().key()));
    }
    List<Open> open = new ArrayList<>();
    Stream.concat(config.privateFiles().stream(), keys)
        .distinct()
        .filter(file -> isOpen(file, PosixFilePermission.OTHERS_READ))
        .map(file -> new Open(file, "chmod 600 " + file))
        .forEach(open::add);
    Path database = config.databaseDirectory();
    // Where the way is closed, the rights of what is behind do not matter.
    if (isOpen(config.data(), PosixFilePermission.OTHERS_EXECUTE)
        && isOpen(database, PosixFilePermission.OTHERS_EXECUTE)) {
      open.add(new Open(database, "chmod 700 " + database));
    }
    return open;
  }

  /// What others can read.
  ///
  /// @param advice how to close it
  public record Open(Path file, String advice) {}

  private static boolean isOpen(Path file, PosixFilePermission right) {
    try {
      Set<PosixFilePermission> rights = Files.getPosixFilePermissions(file);
      return rights.contains(right);
    } catch (IOException | UnsupportedOperationException _) {
      // A file that is not there yet is made closed, and other systems have other rights.
      return false;
    }
  }
}
