package dev.pinfold.acceptance.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Java starts with the options of a server, whatever the operator adds to them.
class LaunchTest {

  @ParameterizedTest
  @CsvSource({
    "PINFOLD_JAVA_OPTS, '', G1PeriodicGCInterval=60000",
    "PINFOLD_JAVA_OPTS, -XX:+UseSerialGC, +UseSerialGC",
    "JAVA_TOOL_OPTIONS, -XX:+UseParallelGC, +UseParallelGC",
    "PINFOLD_JAVA_OPTS, -Xms32m, MaxHeapSize=536870912",
    "JAVA_TOOL_OPTIONS, -Xmx256m, MaxHeapSize=268435456",
    "JDK_JAVA_OPTIONS, -XX:MaxRAM=4g -XX:MaxRAMPercentage=50, MaxHeapSize=2147483648",
    "PINFOLD_JAVA_OPTS, -Xmx64m, MaxHeapSize=67108864"
  })
  void theOperatorsOptionsHold(String variable, String options, String flag, @TempDir Path folder)
      throws Exception {
    String flags = flags("serve", folder, variable, options);
    assertTrue(flags.contains("-XX:" + flag), flags);
  }

  @ParameterizedTest
  @CsvSource({
    "20, 10, '', true",
    "10, 20, '', true",
    "20, 30, '', false",
    "10, 10, '', false",
    "20, 10, -Xshare:off, false"
  })
  void launch_cache_isUsedOnlyWithItsOwnBuild(
      int jarTime, int libraryTime, String options, boolean used, @TempDir Path folder)
      throws Exception {
    write(folder.resolve("classes-server-" + System.getProperty("java.version") + ".aot"), 20);
    write(folder.resolve("pinfold.jar"), jarTime);
    write(Files.createDirectory(folder.resolve("lib")).resolve("library.jar"), libraryTime);
    String flags = flags("serve", folder, "PINFOLD_JAVA_OPTS", options);
    assertEquals(used, flags.contains("-XX:AOTCache="), flags);
  }

  @ParameterizedTest
  @CsvSource({
    "agent, -Xmx64m, 67108864",
    "agent, -Xss1m # -Xmx64m, 536870912",
    "wait, -Xmx64m, 67108864"
  })
  void launch_collectorAndOptionsFile_apply(
      String subcommand, String content, long heap, @TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("options"), content);

    String flags =
        flags(subcommand, folder.resolve("absent"), "JDK_JAVA_OPTIONS", "-XX:+UseG1GC @" + file);

    assertTrue(flags.contains("-XX:MaxHeapSize=" + heap), flags);
  }

  private static void write(Path file, int seconds) throws IOException {
    Files.setLastModifiedTime(
        Files.writeString(file, "content"), FileTime.fromMillis(1_000L * seconds));
  }

  private static String flags(String subcommand, Path folder, String variable, String options)
      throws Exception {
    List<String> command =
        List.of(
            "sh",
            "-c",
            ". ../../etc/launch.sh && launch \"$0\" \"$1\" " + subcommand,
            System.getProperty("java.home"),
            folder.toString());
    ProcessBuilder launch = new ProcessBuilder(command);
    launch.environment().keySet().removeIf(name -> name.contains("JAVA_"));
    launch.environment().put("PINFOLD_JAVA_OPTS", "-XX:+PrintCommandLineFlags -version");
    launch.environment().merge(variable, options, (ours, theirs) -> theirs + " " + ours);
    return Programs.run(launch, command).expect(0).output();
  }
}
