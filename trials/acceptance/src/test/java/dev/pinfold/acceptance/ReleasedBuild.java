package dev.pinfold.acceptance;

import dev.pinfold.base.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The program of the last release. It is built from the Git history once, in the user's cache.
final class ReleasedBuild {

  private static final String COMMIT = "e2df7b646fc82a4c59683f08e80d9222b571b5f5";

  private ReleasedBuild() {}

  /// Returns the jar that runs the program.
  static synchronized Path jar() throws IOException, InterruptedException {
    String configured = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    Path cache =
        configured.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".cache")
            : Path.of(configured);
    Path checkout = cache.resolve("pinfold/releases").resolve(COMMIT);
    Path built = checkout.resolve("built");
    if (!Files.exists(built)) {
      Disk.deleteTree(checkout);
      Files.createDirectories(checkout);
      String script =
          "git archive -o \"$1/src.tar\" $0; cd \"$1\"; tar xf src.tar; rm src.tar; ./pinfold --version";
      Programs.run(
              new ProcessBuilder("sh", "-ec", script, COMMIT, checkout.toString())
                  .directory(Folders.repository().toFile()))
          .orFail();
      Files.createFile(built);
    }
    return checkout.resolve("app/cli/target/pinfold.jar");
  }
}
