package dev.pinfold.acceptance.installed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// This machine once more, with its programs and its packages, to install things on: what is
/// changed there is kept in memory, and gone when it is closed, like all that runs on it.
///
/// Root makes one, on Linux.
final class Machine implements AutoCloseable {

  private static final String BEGIN =
      """
      mount -t tmpfs tmpfs /mnt
      mkdir /mnt/changes /mnt/work /mnt/machine
      mount -t overlay overlay -o lowerdir=/,upperdir=/mnt/changes,workdir=/mnt/work /mnt/machine
      cd /mnt/machine
      mount -t proc proc proc
      mount --bind /dev dev
      mount -t tmpfs tmpfs run
      mount -t tmpfs tmpfs tmp
      mkdir srv/packages
      mount --bind "$1" srv/packages
      for shared in "${@:2}"; do mkdir -p ".$shared" && mount --bind "$shared" ".$shared"; done
      echo begun
      exec chroot . sleep infinity
      """;

  private final Process outside;

  private Machine(Process outside) {
    this.outside = outside;
  }

  /// @param packages a folder that is `/srv/packages` there
  /// @param shared absolute paths of directories that both machines can write
  static Machine begin(Path packages, Path... shared) throws IOException {
    return begin(List.of(), packages, shared);
  }

  /// @param namespaces the options of `unshare` for further namespaces
  static Machine begin(List<String> namespaces, Path packages, Path... shared) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder("unshare", "--mount", "--pid", "--fork", "--kill-child");
    builder.command().addAll(namespaces);
    builder.command().addAll(List.of("bash", "-ec", BEGIN, "machine", packages.toString()));
    for (Path directory : shared) {
      builder.command().add(directory.toString());
    }
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    assertEquals("begun", process.inputReader().readLine());
    return new Machine(process);
  }

  /// Returns the id of the machine's first process, as this machine knows it.
  long pid() {
    return outside.children().findFirst().orElseThrow().pid();
  }

  /// Runs a script of bash to its end; what it leaves in the background goes on.
  ///
  /// @return what it printed
  String run(String script) throws IOException, InterruptedException {

    return Made.run(
        new ProcessBuilder(
            List.of(
                "nsenter",
                "--target",
                Long.toString(pid()),
                "--net",
                "--uts",
                "--mount",
                "--pid",
                "--root",
                "--wd",
                "bash",
                "-ec",
                script)));
  }

  /// Whether this user, on this system, can have one.
  static boolean isPossible() {
    return Files.isExecutable(Path.of("/usr/bin/dpkg"))
        && "root".equals(System.getProperty("user.name"));
  }

  @Override
  public void close() {
    outside.descendants().forEach(ProcessHandle::destroyForcibly);
    outside.destroyForcibly();
  }
}
