package dev.pinfold.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs `./dev check` in a small repository in which every suite has passed.
class SuiteSelectionTest {
  private static final Path ROOT = Path.of("../..").toAbsolutePath();
  private static final Set<String> ALL =
      Stream.of(Suite.values())
          .filter(suite -> suite != Suite.SOAK)
          .map(Suite::toString)
          .collect(toSet());

  @TempDir Path directory;

  @BeforeEach
  void createRepository() throws Exception {
    shell(
        """
        cp -R "$SOURCE/dev" "$SOURCE/etc" .
        mkdir -p pins/cql/src/test base docs app/console/src/main/resources
        printf '@Tag("%s")\\n' nodes alone >pins/cql/src/test/RingTest.java
        echo 'read("docs/guides/feeds.md")' >pins/cql/src/test/RingGuide.java
        touch base/Problem.java
        git init -q && git config user.name test && git config user.email test@localhost
        git add . && git commit -qm first
        root=$PWD && . etc/suites.sh && mkdir -p "$RESULTS"
        hash_inputs | while read -r suite hash; do echo passed 1 2 3 today >"$RESULTS/$suite-$hash"; done
        """);
  }

  @ParameterizedTest
  @CsvSource({
    "touch app/console/src/main/resources/page.js, quick console packages",
    "touch pins/cql/src/test/Fixture.java, quick nodes",
    "echo changed >base/Problem.java, all",
    "rm base/Problem.java, all",
    "git mv base/Problem.java docs/ && git commit -qm move, all",
    "touch unknown-file, all"
  })
  void sinceAndResume_afterChange_selectTheAffectedSuites(String change, String suites)
      throws Exception {
    shell("git tag before && " + change);
    Set<String> expected = suites.equals("all") ? ALL : Set.of(suites.split(" ", -1));
    assertEquals(expected, selected("--since before"));
    assertEquals(expected, selected("--all --resume"));
  }

  @Test
  void status_afterDocsCommit_keepsAllResults() throws Exception {
    shell("touch docs/plot.svg base/DESIGN.md && git add . && git commit -qm docs");
    assertEquals(
        Suite.values().length,
        shell("./dev check --status")
            .lines()
            .filter(line -> line.matches("\\w+ +passed +1 tests +2 s.*"))
            .count());
    assertEquals(Set.of("quick"), selected("--since HEAD~"));
  }

  @Test
  void since_pageThatALongTestReads_selectsItsSuiteAndKeepsTheResults() throws Exception {
    shell("mkdir docs/guides && touch docs/guides/feeds.md docs/README.md");
    assertEquals(Set.of("quick", "nodes"), selected("--since HEAD"));
    assertEquals(Set.of("none"), selected("--all --resume"));
  }

  @Test
  void since_noChange_selectsOnlyTheQuickSuite() throws Exception {
    assertEquals(Set.of("quick"), selected("--since HEAD"));
  }

  @Test
  void since_unknownRevision_fails() throws Exception {
    assertEquals(
        "./dev: unknown revision \"typo\"\n2\n", shell("./dev check --since typo || echo $?"));
  }

  @Test
  void workflow_hasOneJobPerSuite() throws Exception {
    assertEquals(
        ALL,
        list("suite: \\[([^]]*)]", Files.readString(ROOT.resolve(".github/workflows/check.yml"))));
  }

  private Set<String> selected(String options) throws Exception {
    return list("suites to run: (.*)", shell("./dev check --dry-run " + options));
  }

  private static Set<String> list(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    assertTrue(matcher.find(), text);
    return Set.of(matcher.group(1).split("[,\\s]+", -1));
  }

  private String shell(String script) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder("bash", "-ec", script)
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    builder.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
    builder.environment().put("SOURCE", ROOT.toString());
    builder.environment().put("XDG_CACHE_HOME", directory + "/.git/cache");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output;
  }
}
