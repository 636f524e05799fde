package dev.pinfold.cli.command;

import dev.pinfold.base.ProblemException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Gives the files that root creates in a service's directories to that service's user, when the
/// command ends. Otherwise the server could not change or link them.
///
/// Thread-safe.
public final class ServiceFiles {
  private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

  private static final int REGULAR_USER_MIN = 1_000;
  private static final int REGULAR_USER_MAX = 60_000;

  /// File systems take their timestamps from a coarse clock.
  private static final long TIMESTAMP_MARGIN_SECONDS = 2;

  /// @param since the time from which files count, in seconds since 1970
  private record Claim(int user, int group, long since) {}

  private static final Map<Path, Claim> CLAIMS = new LinkedHashMap<>();
  private static boolean hooked;

  private ServiceFiles() {}

  /// Registers a directory that the command may write to, and which need not exist.
  public static void in(Path directory) {
    in(directory, directory);
  }

  /// Registers a directory whose new files are for the owner of another one.
  public static synchronized void in(Path directory, Path owned) {
    if (!ROOT) {
      return;
    }
    try {
      Path model = outermostMissing(owned);
      model = Files.exists(model) ? model : Objects.requireNonNull(model.getParent());
      int user = (int) Files.getAttribute(model, "unix:uid");
      boolean personal = user >= REGULAR_USER_MIN && user <= REGULAR_USER_MAX;
      // A new directory in the home of a person is not for a service.
      if (user != 0 && (Files.exists(owned) || !personal)) {
        long since = Instant.now().getEpochSecond() - TIMESTAMP_MARGIN_SECONDS;
        int group = (int) Files.getAttribute(model, "unix:gid");
        CLAIMS.putIfAbsent(outermostMissing(directory), new Claim(user, group, since));
        hook();
      }
    } catch (IOException e) {
      throw new ProblemException(Failures.file(owned.toString(), e), e);
    }
  }

  /// Returns the first directory that has to be created for a path, or the path if it exists.
  private static Path outermostMissing(Path path) {
    Path result = path.toAbsolutePath();
    while (result.getParent() != null && !Files.exists(result.getParent())) {
      result = result.getParent();
    }
    return result;
  }

  /// A signal ends most commands without a return to the caller of [#handOver].
  private static void hook() {
    if (!hooked) {
      hooked = true;
      Runtime.getRuntime().addShutdownHook(new Thread(ServiceFiles::change, "service-files"));
    }
  }

  /// Changes the owner of the new files.
  ///
  /// @throws ProblemException if some of them still belong to root
  public static synchronized void handOver() {
    try {
      change();
    } finally {
      CLAIMS.clear();
    }
  }

  private static synchronized void change() {
    CLAIMS.forEach((directory, claim) -> {
      try {
        if (Files.exists(directory)) {
          change(directory.toRealPath(), claim);
        }
      } catch (IOException e) {
        throw new ProblemException(Failures.file(directory.toString(), e), e);
      }
    });
  }

  /// With `-execdir`, the service's user cannot redirect the change through a symbolic link.
  private static void change(Path directory, Claim claim) throws IOException {
    String owner = claim.user + ":" + claim.group;
    List<String> command = new ArrayList<>(List.of("find", directory.toString()));
    command.addAll(List.of("-ignore_readdir_race", "-uid", "0", "-newerct", "@" + claim.since));
    command.addAll(List.of("-execdir", "chown", "-h", owner, "{}", "+"));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PATH", "/usr/bin:/bin");
    Process find = builder.start();
    String output = new String(find.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (find.onExit().join().exitValue() != 0) {
      throw new IOException(
          "some files may belong to root; run chown -R " + owner + " on them: " + output.strip());
    }
  }
}
