package dev.pinfold.acceptance.ipfscluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.pinfold.acceptance.fixtures.Await;
import dev.pinfold.acceptance.fixtures.Folders;
import dev.pinfold.acceptance.fixtures.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs part of a test in a new JVM whose network namespace has only the loopback interface. The
/// JVM also gets its own PID namespace, so none of its processes outlives it.
final class LoopbackNamespace {

  private static final List<String> UNSHARE =
      List.of(
          "unshare",
          "--map-root-user",
          "--net",
          "--pid",
          "--mount-proc",
          "--kill-child",
          "sh",
          "-c",
          "ip link set lo up && \"$@\"",
          "sh");

  private static final long TIMEOUT_MINUTES = 30;

  private LoopbackNamespace() {}

  /// Runs the `main` method of a class, and fails if it throws. Skips the test if this user cannot
  /// create namespaces.
  ///
  /// @param directory the argument of `main`, and the JVM's temporary directory
  static void run(Class<?> main, Path directory) throws IOException, InterruptedException {
    List<String> probe = new ArrayList<>(List.of("env"));
    probe.addAll(UNSHARE);
    probe.add("true");
    Programs.Ended probed = Programs.run(new ProcessBuilder(probe));
    assumeTrue(
        probed.status() == 0, () -> "This test needs a network namespace: " + probed.errors());

    List<String> command = new ArrayList<>(UNSHARE);
    command.addAll(
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-Djava.io.tmpdir=" + directory,
            "-Dawait.minutes=" + Await.LIMIT.toMinutes(),
            "-cp",
            System.getProperty("java.class.path"),
            main.getName(),
            directory.toString()));
    String archive = System.getProperty("pinfold.classes");
    if (archive != null) {
      command.add(command.indexOf("-cp"), "-Dpinfold.classes=" + archive);
    }
    Path log = Folders.target("servers").resolve(main.getSimpleName() + ".log");
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertTrue(process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES), "timed out; see " + log);
      assertEquals(0, process.exitValue(), Files.readString(log));
    } finally {
      process.destroyForcibly().waitFor();
    }
  }
}
