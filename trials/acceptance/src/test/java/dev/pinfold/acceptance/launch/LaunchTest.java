package dev.pinfold.acceptance.launch;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.acceptance.fixtures.Programs;
import java.nio.file.Path;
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
    "PINFOLD_JAVA_OPTS, -Xmx64m, MaxHeapSize=67108864"
  })
  void theOperatorsOptionsHold(String variable, String options, String flag, @TempDir Path folder)
      throws Exception {
    List<String> command =
        List.of(
            "sh",
            "-c",
            ". ../../etc/launch.sh && launch \"$0\" \"$1\" serve",
            System.getProperty("java.home"),
            folder.toString());
    ProcessBuilder launch = new ProcessBuilder(command);
    launch.environment().keySet().removeIf(name -> name.contains("JAVA_"));
    launch.environment().put("PINFOLD_JAVA_OPTS", "-XX:+PrintCommandLineFlags -version");
    launch.environment().merge(variable, options, (ours, theirs) -> theirs + " " + ours);
    String flags = Programs.run(launch, command).expect(0).output();
    assertTrue(flags.contains("-XX:" + flag), flags);
  }
}
