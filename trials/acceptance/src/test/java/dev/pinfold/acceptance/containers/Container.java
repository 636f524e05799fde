package dev.pinfold.acceptance.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Programs;
import dev.pinfold.systems.Poll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// A process in an image's root file system, with its own mount and PID namespaces. The root is
/// read-only, including `/tmp`. The process ends with the surrounding [LoopbackNamespace] at the
/// latest.
final class Container {
  private static final String START =
      """
    root=$1
    hostname "$2"
    mount --bind "$root" "$root"
    mount -o remount,bind,ro "$root"
    mount -t proc proc "$root/proc"
    mount --rbind /dev "$root/dev"
    mount -t tmpfs -o noexec tmpfs "$root/dev/shm"
    shift 2
    while [ "$1" != -- ]; do mount --bind -o "$3" "$1" "$root$2"; shift 3; done
    shift
    exec chroot "$root" "$@"
    """;

  final Network.Host host;
  final Map<String, String> environment = new LinkedHashMap<>();
  private final Path root;
  private final JsonNode image;
  private final String user;
  private final List<String> mounts = new ArrayList<>();
  private Process process;
  private Path log;

  /// @param path the link to the image's root file system
  /// @param user `UID:GID`, or null for the image's user
  Container(Path path, Network.Host host, String user) throws IOException {
    this.root = path.toRealPath();
    this.image =
        new ObjectMapper().readTree(Path.of(path + ".json").toFile()).requiredAt("/Docker/config");
    this.host = host;
    this.user = user == null ? image.required("User").asText() : user;
    assertTrue(this.user.matches("\\d+:\\d+"), this.user);
    for (String variable : strings(image.path("Env"))) {
      environment.put(variable.split("=", 2)[0], variable.split("=", 2)[1]);
    }
    // The optimizing compiler would only cost CPU time.
    environment.put("PINFOLD_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
    // On a busy machine, a new JVM needs more than the default for its first TLS handshake.
    environment.put("PINFOLD_LIMITS_HEAD_TIMEOUT", "1m");
    mount(host.hostsFile(), "/etc/hosts", true);
  }

  static List<String> strings(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }

  void mount(Path source, String target, boolean readOnly) throws IOException {
    Path point = Path.of(root + target);
    if (Files.isDirectory(source)) {
      Files.createDirectories(point);
    } else if (Files.notExists(point)) {
      Files.createFile(point);
    }
    mounts.addAll(List.of(source.toString(), target, readOnly ? "ro" : "rw,noexec"));
  }

  /// Creates a volume with the image's files and permissions at a path, as Docker does.
  void populate(Path volume, String target) throws Exception {
    Network.shell("if [ -d \"$1\" ]; then cp -a \"$1\" \"$2\"; fi", root + target, volume);
  }

  /// Starts the container. Empty lists select the image's entry point and arguments.
  void start(List<String> entrypoint, List<String> arguments) throws Exception {
    List<String> command =
        new ArrayList<>(entrypoint.isEmpty() ? strings(image.path("Entrypoint")) : entrypoint);
    command.addAll(
        entrypoint.isEmpty() && arguments.isEmpty() ? strings(image.path("Cmd")) : arguments);
    ProcessBuilder builder =
        new ProcessBuilder(
            "ip",
            "netns",
            "exec",
            host.address(),
            "unshare",
            "--mount",
            "--uts",
            "--pid",
            "--kill-child",
            "sh",
            "-ec",
            START,
            "sh",
            root.toString(),
            host.name());
    builder.command().addAll(mounts);
    builder.command().add("--");
    builder.command().addAll(asUser(command));
    log = Files.createTempFile(Folders.target("servers"), "container-" + host.name() + "-", ".log");
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Await.until(
        "the container has entered its root",
        () ->
            !process.isAlive()
                || process
                    .children()
                    .anyMatch(
                        child ->
                            Files.notExists(Path.of("/proc/" + child.pid() + "/root" + root))));
  }

  private List<String> asUser(List<String> command) {
    String[] ids = user.split(":", 2);
    List<String> all =
        new ArrayList<>(
            List.of(
                "setpriv",
                "--reuid=" + ids[0],
                "--regid=" + ids[1],
                "--clear-groups",
                "--no-new-privs",
                "env",
                "-i",
                "--chdir=/" + image.path("WorkingDir").asText().replaceFirst("^/", "")));
    environment.forEach((name, value) -> all.add(name + "=" + value));
    all.addAll(command);
    return all;
  }

  void assertRunning() throws IOException {
    assertTrue(process.isAlive(), log());
  }

  String log() throws IOException {
    return Files.readString(log);
  }

  private ProcessHandle init() throws IOException {
    assertRunning();
    return process.children().findFirst().orElseThrow();
  }

  Programs.Ended exec(List<String> command) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(
            "nsenter", "--target=" + init().pid(), "--mount", "--net", "--uts", "--pid", "--root");
    builder.command().addAll(asUser(command));
    return Programs.run(builder, command);
  }

  /// Runs a script that must succeed, and returns its output.
  String shell(String script) throws Exception {
    return exec(List.of("sh", "-ec", script)).orFail().output().strip();
  }

  /// Waits until the image's health check passes or fails.
  void awaitHealth(boolean healthy) throws Exception {
    List<String> test = strings(image.requiredAt("/Healthcheck/Test"));
    List<String> command =
        test.getFirst().equals("CMD")
            ? test.subList(1, test.size())
            : List.of("sh", "-c", test.get(1));
    Poll.every(3_000, Await.LIMIT)
        .until(
            host.name() + " is healthy: " + healthy,
            () -> exec(command),
            ended -> (ended.status() == 0) == healthy);
  }

  /// Sends SIGTERM, and expects a clean exit.
  void stop() throws Exception {
    init().destroy();
    awaitSuccess();
  }

  void kill() throws Exception {
    init().destroyForcibly();
    process.waitFor();
  }

  void awaitSuccess() throws Exception {
    assertTrue(process.waitFor(Await.LIMIT), log());
    assertEquals(0, process.exitValue(), log());
  }
}
