package dev.pinfold.node.doctor;

import dev.pinfold.base.Disk;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.replication.link.MutualTls;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks that the user who runs the server can read its files and write its directories. The other
/// checks run as the caller, and prove nothing about that if the caller is root.
///
/// Each test runs in a process of that user, so that groups and access control lists apply.
final class ServiceUserCheck {

  private static final String SUBJECT = "service user";
  private static final String ROOT = "root";

  private final String user;

  /// The command prefix that switches to the user.
  private final List<String> prefix;

  private ServiceUserCheck(String user, List<String> prefix) {
    this.user = user;
    this.prefix = prefix;
  }

  /// Returns no findings if the caller is the service's user.
  ///
  /// @param named the service's user; if null and the caller is root, the owner of the data
  /// directory
  /// @param files the configuration file and the files that it names
  static List<Finding> examine(@Nullable String named, NodeConfig config, List<Path> files) {
    String caller = System.getProperty("user.name");
    try {
      String user =
          named != null
              ? named
              : caller.equals(ROOT) ? Files.getOwner(existing(config.data())).getName() : caller;
      if (user.equals(caller)) {
        return List.of();
      }
      ServiceUserCheck check = of(user);
      return List.of(
          check.passes("-d", Path.of("/"))
              ? check.examine(config, files)
              : notChecked("cannot run a command as " + user));
    } catch (IOException e) {
      return List.of(notChecked(Disk.reason(e)));
    }
  }

  private static Finding notChecked(String reason) {
    return Finding.warning(
        SUBJECT,
        "file access was not checked: " + reason,
        "run this command as the service's user");
  }

  private static ServiceUserCheck of(String user) throws IOException {
    Process id = new ProcessBuilder("id", "-g", "--", user).redirectError(Redirect.DISCARD).start();
    String group;
    try (BufferedReader output = id.inputReader(StandardCharsets.UTF_8)) {
      group = output.readLine();
    }
    // A container's numeric user has no account, and usually a group with the same number.
    return new ServiceUserCheck(
        user,
        List.of(
            "setpriv",
            "--reuid=" + user,
            "--regid=" + (group == null ? user : group),
            group == null ? "--clear-groups" : "--init-groups"));
  }

  private Finding examine(NodeConfig config, List<Path> files) throws IOException {
    List<String> denied = new ArrayList<>();
    for (Path file : Stream.concat(files.stream(), mutualTls(config)).distinct().toList()) {
      if (Files.exists(file) && !passes("-r", file)) {
        denied.add("read " + file);
      }
    }
    for (Path directory : written(config)) {
      if (!passes("-w", directory)) {
        denied.add("write " + directory);
      }
    }
    return denied.isEmpty()
        ? Finding.ok(SUBJECT, user + " can read the configured files and write the data")
        : Finding.failed(
            SUBJECT,
            user + " cannot " + String.join(", ", denied),
            "run `chown -R "
                + user
                + "` on them, and let that user enter their parent directories");
  }

  private static Stream<Path> mutualTls(NodeConfig config) {
    MutualTls tls =
        config.replicated() != null
            ? config.replicated().tls()
            : config.shards() != null ? config.shards().tls() : null;
    return tls == null ? Stream.empty() : Stream.of(tls.authority(), tls.certificate(), tls.key());
  }

  /// Includes the entries of the data directory, because a restore or load may have run as root.
  private static List<Path> written(NodeConfig config) throws IOException {
    List<Path> paths = new ArrayList<>(List.of(existing(config.data())));
    if (Files.isDirectory(config.data())) {
      try (Stream<Path> entries = Files.list(config.data())) {
        entries
            .filter(entry -> Files.isDirectory(entry) && !entry.endsWith("lost+found"))
            .sorted()
            .forEach(paths::add);
      }
    }
    return paths;
  }

  private static Path existing(Path path) {
    return Objects.requireNonNull(DataCheck.existing(path.toAbsolutePath()));
  }

  private boolean passes(String test, Path path) throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("test", test, path.toAbsolutePath().toString()));
    return new ProcessBuilder(command)
            .redirectError(Redirect.DISCARD)
            .start()
            .onExit()
            .join()
            .exitValue()
        == 0;
  }
}
