package dev.pinfold.node.doctor;

import dev.pinfold.base.Disk;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.PrivateFiles;
import dev.pinfold.replication.link.MutualTls;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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

  /// Returns only failures if the caller is the service's user.
  ///
  /// @param named the service's user; if null and the caller is root, the owner of the data
  ///   directory
  /// @param files the configuration file and the files that it names
  static List<Finding> examine(
      @Nullable String named, @Nullable Path configuration, NodeConfig config, List<Path> files) {
    String caller = System.getProperty("user.name");
    try {
      if (named == null && PrivateFiles.isDataLeftToRoot(configuration, config.data())) {
        return List.of(
            Finding.warning(
                SUBJECT,
                "only root can write "
                    + config.data()
                    + ", but another group reads the configuration",
                "give the directory to the server's user, or name that user with --user"));
      }
      String user =
          named != null
              ? named
              : caller.equals(ROOT)
                  ? Files.getOwner(Disk.closestExisting(config.data())).getName()
                  : caller;
      if (user.equals(caller)) {
        ServiceUserCheck own = new ServiceUserCheck(user, List.of());
        List<String> denied = caller.equals(ROOT) ? List.of() : own.unusable(config);
        return denied.isEmpty() ? List.of() : List.of(own.failed(denied));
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
    Path data = Disk.closestExisting(config.data());
    if (!passes("-w", data)) {
      denied.add("write " + data);
    } else {
      denied.addAll(unusable(config));
    }
    return denied.isEmpty()
        ? Finding.ok(SUBJECT, user + " can read the configured files and write the data")
        : failed(denied);
  }

  private Finding failed(List<String> denied) {
    return Finding.failed(
        SUBJECT,
        user + " cannot " + String.join(", ", denied),
        "run `chown -R "
            + user
            + "` on the directories, let that user's group read the other files, and let that user"
            + " enter their parent directories");
  }

  private static Stream<Path> mutualTls(NodeConfig config) {
    MutualTls tls =
        config.replicated() != null
            ? config.replicated().tls()
            : config.shards() != null ? config.shards().tls() : null;
    return tls == null ? Stream.empty() : Stream.of(tls.authority(), tls.certificate(), tls.key());
  }

  /// Searches the entries of the data directory, and the backup, for files that another user has
  /// left. The server also has to link its files, which requires the permission to write them.
  private List<String> unusable(NodeConfig config) throws IOException {
    Set<Path> trees = new TreeSet<>();
    if (config.backup() != null && config.backup().bucket() == null) {
      trees.add(Path.of(config.backup().to()));
    }

    if (Files.isDirectory(config.data()) && Files.isReadable(config.data())) {
      try (Stream<Path> entries = Files.list(config.data())) {
        entries.filter(Files::isDirectory).forEach(trees::add);
      }
    }
    List<String> denied = new ArrayList<>();
    for (Path tree : trees) {
      if (Files.exists(tree) && !tree.endsWith("lost+found") && hasUnusableFile(tree)) {
        denied.add("write everything in " + tree);
      }
    }
    return denied;
  }

  private boolean hasUnusableFile(Path tree) throws IOException {
    List<String> command = new ArrayList<>(prefix);
    command.addAll(List.of("find", tree.toRealPath().toString(), "-name", "lost+found", "-prune"));
    command.addAll(List.of("-o", "!", "-user", user, "!", "-type", "l", "!", "-writable"));
    command.addAll(List.of("-print", "-quit"));
    Process find =
        new ProcessBuilder(command)
            .directory(new File("/"))
            .redirectError(Redirect.DISCARD)
            .start();
    try (InputStream output = find.getInputStream()) {
      return output.readAllBytes().length > 0;
    }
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
