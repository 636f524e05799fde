package dev.pinfold.cli.command;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// The version of this program and of the Java runtime.
///
/// @param version the version in the jar's manifest
/// @param commit the source commit, or empty if it is unknown
/// @param java the Java version
public record Version(String version, String commit, String java) {

  private static final String COMMIT = "Pinfold-Commit";
  private static final int COMMIT_SHOWN = 12;

  /// For the option `--version`.
  public static final class Provider implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {ofThisProgram().toString()};
    }
  }

  /// The version of the program that runs.
  public static Version ofThisProgram() {
    String number = Version.class.getPackage().getImplementationVersion();
    return new Version(
        number == null ? "(not packaged)" : number,
        findCommit(),
        System.getProperty("java.version"));
  }

  private static String findCommit() {
    try {
      Path place =
          Path.of(Version.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      String packaged = Files.isRegularFile(place) ? packaged(place) : null;
      String commit = packaged == null || packaged.isBlank() ? ofCheckout(place) : packaged;
      return commit.substring(0, Math.min(COMMIT_SHOWN, commit.length()));
    } catch (IOException | URISyntaxException _) {
      // The commit is optional in the version output.
      return "";
    }
  }

  private static @Nullable String packaged(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile(), false)) {
      Manifest manifest = file.getManifest();
      return manifest == null ? null : manifest.getMainAttributes().getValue(COMMIT);
    }
  }

  /// Reads the commit of the checkout that contains `app/cli/target`.
  private static String ofCheckout(Path place) throws IOException {
    Path git = place.resolve("../../../../.git").normalize();
    if (!Files.isRegularFile(git.resolve("HEAD"))) {
      return "";
    }
    String head = Files.readString(git.resolve("HEAD")).strip();
    if (!head.startsWith("ref: ")) {
      return head;
    }
    String branch = head.substring("ref: ".length());
    if (Files.isRegularFile(git.resolve(branch))) {
      return Files.readString(git.resolve(branch)).strip();
    }
    Path packed = git.resolve("packed-refs");
    if (!Files.isRegularFile(packed)) {
      return "";
    }
    try (Stream<String> lines = Files.lines(packed)) {
      return lines
          .filter(line -> line.endsWith(" " + branch))
          .findFirst()
          .map(line -> line.substring(0, line.indexOf(' ')))
          .orElse("");
    }
  }

  @Override
  public String toString() {
    return "pinfold "
        + version
        + " ("
        + (commit.isEmpty() ? "" : "commit " + commit + ", ")
        + "Java "
        + java
        + ")";
  }

  /// Returns the version that an agent reports, in the form that Kubo uses for its own.
  public String agentVersion() {
    return "pinfold/" + version + (commit.isEmpty() ? "" : "/" + commit);
  }
}
