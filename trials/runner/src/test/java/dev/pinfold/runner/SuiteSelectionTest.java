package dev.pinfold.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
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
        add_module() {
          mkdir -p $1/src/{main,test}
          echo "<module>$1</module>" >>pom.xml
          echo "<artifactId>$1</artifactId>" >$1/pom.xml
          printf '@Tag("%s")\\n' $2 >$1/src/test/LongTest.java
        }
        depend() { printf '%s\\n' '<dependency>' "<artifactId>$2</artifactId>" "$3" '</dependency>' >>$1/pom.xml; }
        root=$PWD && . etc/suites.sh && mkdir -p "$RESULTS" docs
        add_module base models
        add_module testkit members
        add_module pins/cql 'nodes alone'
        add_module app/console "${ALL_SUITES[*]} long"
        depend pins/cql base
        depend pins/cql testkit '<scope>test</scope>'
        depend testkit base '<type>test-jar</type>'
        depend app/console pins/cql
        mkdir app/console/src/main/resources
        echo 'read("docs/guides/feeds.md")' >pins/cql/src/test/RingGuide.java
        touch base/Problem.java
        git init -q && git config user.name test && git config user.email test@localhost
        git add . && git commit -qm first
        hash_inputs | while read -r suite _ hash; do echo passed 1 2 3 today >"$RESULTS/$suite-$hash"; done
        """);
  }

  @ParameterizedTest
  @CsvSource({
    "touch app/console/src/main/resources/page.js, quick console packages",
    "touch pins/cql/src/test/Fixture.java, quick nodes",
    "touch testkit/src/main/Contract.java, quick members nodes",
    "touch testkit/src/test/Fixture.java, quick members",
    "touch base/src/test/Fixture.java, quick models members nodes",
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
  void sinceAndResume_changeInAnUpperModule_omitTheModulesBelowIt() throws Exception {
    shell("touch pins/cql/src/main/Store.java");
    for (String options : List.of("--since HEAD", "--resume")) {
      assertEquals(
          """
          ./dev: suites to run: members models nodes
            members: app/console
            models: app/console
            nodes: app/console pins/cql
          """,
          shell("./dev check --dry-run nodes members models " + options));
    }
    assertEquals(
        "models     not run in app/console\n", shell("./dev check --status | grep ^models"));
  }

  @Test
  void sinceAndResume_changeInAPinStore_omitTheSuitesWithoutPins() throws Exception {
    shell("touch pins/cql/src/main/Store.java");
    Set<String> expected = new HashSet<>(ALL);
    expected.removeAll(Set.of("documents", "drivers"));
    assertEquals(expected, selected("--since HEAD"));
    assertEquals(expected, selected("--all --resume"));
    shell("echo >>pins/cql/pom.xml");
    assertEquals(ALL, selected("--since HEAD"));
  }

  @Test
  void record_partsOfARun_keepsTheirFiguresAndFailsInheritedTags() throws Exception {
    String status =
        shell(
            """
            touch pins/cql/src/main/Store.java
            root=$PWD && . etc/suites.sh && . etc/check.sh && mkdir -p "$REPORTS" && echo target >.git/info/exclude
            printf '%s\\n' header 'members app/console A 5 0 0 7000 4000' 'nodes base B 1 0 0 1 1' >"$REPORTS/classes.tsv"
            printf '%s\\n' 'members passed' 'nodes passed' >"$REPORTS/suites.tsv"
            hashes=$(hash_inputs)
            mapfile -t parts < <(grep ' app/console ' <<<"$hashes")
            require_tagged_parts && record_results
            ./dev check --status | grep -E '^(nodes|members|models)'
            """);
    assertLinesMatch(
        List.of(
            "nodes +failed .*",
            "members +passed +6 tests +9 s +7 s CPU .*",
            "models +not run in .*"),
        status.lines().toList());
  }

  @Test
  void status_afterDocsCommit_keepsAllResults() throws Exception {
    shell("touch docs/plot.svg base/DESIGN.md && git add . && git commit -qm docs");
    assertEquals(
        Suite.values().length,
        shell("./dev check --status")
            .lines()
            .filter(line -> line.matches("\\w+ +passed +(1 tests +2|2 tests +4) s.*"))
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
    String workflow = Files.readString(ROOT.resolve(".github/workflows/check.yml"));
    Set<String> jobs = new HashSet<>(list("suite: \\[([^]]*)]", workflow));
    // ScyllaDB runs in a container, so its job is outside the matrix.
    jobs.addAll(list("\n  (scylladb):\n", workflow));
    assertEquals(ALL, jobs);
  }

  @Test
  void maven_excludesTheTagOfEveryLongSuite() throws Exception {
    Set<String> tags = new HashSet<>(ALL);
    // The tests of lengths are also quick tests, and those of zfs have their own engine.
    // Most tests of scylladb also run on Cassandra.
    tags.removeAll(Set.of("quick", "lengths", "zfs", "scylladb"));
    tags.addAll(Set.of("long", "scylladb-only"));
    assertEquals(
        tags, list("<tests.excludedGroups>([^<]+)<", Files.readString(ROOT.resolve("pom.xml"))));
  }

  @Test
  void check_scylladbWithoutItsProgram_failsAndSaysThatItDidNotRun() throws Exception {
    assertEquals(
        "./dev: the suite scylladb did not run, because scylla is not on the PATH\n1\n",
        shell(
            """
            command() { [ "$*" != '-v scylla' ] && builtin command "$@"; }
            export -f command
            ./dev check --all scylladb || echo $?
            """));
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
