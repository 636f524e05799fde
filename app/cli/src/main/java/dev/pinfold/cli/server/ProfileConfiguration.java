package dev.pinfold.cli.server;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import dev.pinfold.node.config.ClientProfile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the configuration file of the server in a client profile. `pinfold init` writes that file
/// into the same directory as the profile's token file, to which it refers.
final class ProfileConfiguration {

  private static final long BYTES_MAX = 1 << 20;

  private ProfileConfiguration() {}

  /// Returns the configuration file, or null if no profile was named and the default one has none.
  ///
  /// @param option the value of `--profile`, or null
  /// @throws ProblemException `profile_not_found`, `file_not_found`
  static @Nullable Path find(@Nullable String option, Map<String, String> environment)
      throws IOException {
    String name = option != null ? option : environment.getOrDefault("PINFOLD_PROFILE", "");
    ClientProfile profile =
        ClientProfile.read(ClientProfile.file(environment)).get(name.isEmpty() ? "default" : name);
    Path token = profile == null ? null : profile.tokenFile();
    Path found = token == null ? null : referringTo(token);
    if (found != null || (name.isEmpty() && !isOfCluster(token))) {
      return found;
    }
    throw new ProblemException(
        profile == null
            ? Problem.of(
                Problem.Kind.NOT_FOUND, ErrorCodes.PROFILE_NOT_FOUND, "profile not found: " + name)
            : Problem.of(
                Problem.Kind.NOT_FOUND,
                ErrorCodes.FILE_NOT_FOUND,
                "cannot find the configuration of profile "
                    + name
                    + " on this machine: name it with --config"));
  }

  /// Returns whether a token file is in a directory from `cluster init`, beside those of members.
  private static boolean isOfCluster(@Nullable Path token) {
    return token != null && Files.isRegularFile(token.resolveSibling("agent/join.token"));
  }

  /// Returns the YAML file beside a token file that mentions it: `pinfold.yaml`, or the only one.
  private static @Nullable Path referringTo(Path token) throws IOException {
    Path folder = token.getParent();
    if (folder == null || !Files.isDirectory(folder) || !Files.isReadable(folder)) {
      return null;
    }
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.{yaml,yml}")) {
      for (Path file : files) {
        if (!file.endsWith("profiles.yaml")
            && Files.isRegularFile(file)
            && Files.isReadable(file)
            && Files.size(file) <= BYTES_MAX
            && mentions(file, String.valueOf(token.getFileName()))) {
          found.add(file);
        }
      }
    }
    Path usual = folder.resolve("pinfold.yaml");
    return found.contains(usual) ? usual : found.size() == 1 ? found.getFirst() : null;
  }

  private static boolean mentions(Path file, String name) throws IOException {
    try {
      return TextFile.read(file).contains(name);
    } catch (TextFile.InvalidTextException _) {
      // No server can use this file as its configuration.
      return false;
    }
  }
}
