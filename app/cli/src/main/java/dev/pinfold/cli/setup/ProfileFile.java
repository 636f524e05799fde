package dev.pinfold.cli.setup;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TextFile;
import dev.pinfold.cli.command.Failures;
import dev.pinfold.cli.command.PrivateFile;
import dev.pinfold.node.config.ClientProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds servers to the user's `profiles.yaml`.
record ProfileFile(Path file) {

  private static final String DEFAULT = "default";
  private static final String OPENING =
      """
      # Servers for the pinfold command. Select one with --profile or PINFOLD_PROFILE.
      # Without either, the profile "default" is used.
      """;

  /// Adds a server under an unused name, unless it is already listed.
  ///
  /// @param name the preferred name if `default` is taken
  /// @return the name of the profile
  String add(ClientProfile server, String name) {
    Map<String, ClientProfile> known = ClientProfile.read(file);
    String free = DEFAULT;
    for (int i = 1; known.containsKey(free); i++) {
      if (server.equals(known.get(free))) {
        return free;
      }
      free = i == 1 ? name : name + "-" + i;
    }
    PrivateFile.folder(ServerFolder.folder(file));
    if (!Files.exists(file)) {
      PrivateFile.write(file, OPENING);
    }
    StringBuilder text = new StringBuilder("\n" + Yaml.text(free) + ":\n");
    add(text, "host", server.host());
    add(text, "admin", server.admin());
    add(text, "credentials-file", server.credentialsFile());
    add(text, "token-file", server.tokenFile());
    add(text, "ca", server.ca());
    try {
      PrivateFile.replace(file, TextFile.read(file) + text);
    } catch (IOException e) {
      throw new ProblemException(Failures.problem(e), e);
    }
    return free;
  }

  private static void add(StringBuilder text, String key, @Nullable Object value) {
    if (value != null) {
      text.append("  " + key + ": " + Yaml.text(value.toString()) + "\n");
    }
  }
}
