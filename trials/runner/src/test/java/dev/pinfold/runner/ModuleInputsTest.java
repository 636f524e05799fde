package dev.pinfold.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks this repository for the condition under which `./dev check --since` may omit a module:
/// its long tests reach no code other than that of its dependencies.
class ModuleInputsTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern PARENT_PATH =
      Pattern.compile("(Path\\.of|new File|resolve)\\(\\s*\"\\.\\.[\"/][^;]*");
  private static final Pattern SHARED_DIRECTORY = Pattern.compile("[\"/](docs|etc|examples)[\"/]");
  private static final Pattern PIN_CLASSES =
      Pattern.compile("dev\\.pinfold\\.(pins|cql|contentbackup|gateway|agent|node|cli)\\.");

  @Test
  void dependents_comparedWithMavenClassPaths_includeEveryEntry() throws Exception {
    Set<String> known = Set.copyOf(shell("module_dependents"));
    List<String> used = new ArrayList<>();
    for (String module : shell("modules")) {
      // Maven writes this file for ./dev check, but not for ./dev test.
      Path file = ROOT.resolve(module + "/target/classpath");
      if (Files.exists(file)) {
        for (String entry : Files.readString(file).split(File.pathSeparator, -1)) {
          if (entry.startsWith(ROOT + "/")) {
            String owner =
                ROOT.relativize(Path.of(entry)).toString().replaceFirst("/target/.*", "");
            boolean tests = entry.endsWith("-tests.jar") || entry.endsWith("/test-classes");
            used.add(owner + (tests ? " test " : " main ") + module);
          }
        }
      }
    }
    assumeFalse(used.isEmpty(), "./dev check has not built this checkout");
    used.removeAll(known);
    assertEquals(List.of(), used);
  }

  /// These tests start the packaged product, which is not on their class path.
  @Test
  void acceptanceTests_dependOnEveryModuleOfTheProduct() throws Exception {
    List<String> modules = new ArrayList<>(shell("modules"));
    modules.removeIf(module -> module.matches("(trials|testbeds)/.*|.*/(verify|testkit)"));
    assertFalse(modules.isEmpty());
    for (String module : modules) {
      List<String> parts = shell("echo " + module + "/pom.xml | affected_parts");
      assertTrue(parts.contains("packages trials/acceptance " + module + "/pom.xml"), module);
    }
  }

  @Test
  void longTests_pathsOutsideTheirModule_areKnown() throws Exception {
    Set<String> found = new TreeSet<>();
    for (String file :
        shell(
            "matches -lF '\"..' -- '*/src/test/*.java' ':!trials/acceptance' ':!trials/runner'")) {
      if (leavesModule(ROOT.resolve(file)) && !isQuickTest(ROOT.resolve(file))) {
        found.add(Path.of(file).getFileName().toString());
      }
    }
    // The drivers that this class loads have a rule.
    assertEquals(
        Set.of("WarehouseContract.java"),
        found,
        "A long test that uses another module's files needs a rule in etc/suite-inputs.txt.");
  }

  @Test
  void pinChange_omittedAcceptanceSuites_areThoseThatCannotUsePins() throws Exception {
    List<String> omitted = new ArrayList<>(acceptanceSuites("base/pom.xml"));
    omitted.removeAll(acceptanceSuites("pins/core/src/main/java/PinStore.java"));
    assertEquals(
        Stream.of(Suite.values())
            .filter(suite -> suite.jvmOptions().contains(Suite.WITHOUT_PINS))
            .map(Suite::toString)
            .collect(toSet()),
        Set.copyOf(omitted));
    // The fixtures check requests and commands, but not calls in the test's own process.
    for (String file :
        shell("matches -lE '@Tag\\(\"(" + String.join("|", omitted) + ")\"' -- '*.java'")) {
      assertFalse(PIN_CLASSES.matcher(Files.readString(ROOT.resolve(file))).find(), file);
    }
  }

  private static List<String> acceptanceSuites(String changed) throws Exception {
    return shell(
        "echo " + changed + " | affected_parts | awk '$2 == \"trials/acceptance\" { print $1 }'");
  }

  /// Returns whether a file is a test without tags that no other class extends or calls.
  private static boolean isQuickTest(Path source) throws IOException, InterruptedException {
    String name = source.getFileName().toString().replace(".java", "");
    return name.endsWith("Test")
        && !Files.readString(source).contains("@Tag(")
        && shell(
                "matches -lE 'extends %1$s\\b|\\b%1$s(\\.[a-zA-Z]|::)' -- '*.java' ':!*/%1$s.java'"
                    .formatted(name))
            .isEmpty();
  }

  private static boolean leavesModule(Path source) throws IOException {
    return PARENT_PATH
        .matcher(Files.readString(source))
        .results()
        .anyMatch(path -> !SHARED_DIRECTORY.matcher(path.group()).find());
  }

  private static List<String> shell(String script) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("bash", "-ec", "root=$PWD; . etc/suites.sh; " + script)
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.lines().toList();
  }
}
