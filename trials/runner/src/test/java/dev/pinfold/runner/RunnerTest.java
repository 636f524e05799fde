package dev.pinfold.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunnerTest {
  private static final String PREFIX = Samples.class.getName() + "$";

  @TempDir Path root;

  @BeforeEach
  void createCheckout() throws IOException {
    write("etc/test-jvm.options", Files.readString(Path.of("../../etc/test-jvm.options")));
    write("etc/expected-skips.txt", "# A comment\n\n: not applicable$\n");
    write("module/target/classpath", System.getProperty("java.class.path"));
  }

  @Test
  void run_severalTags_runsEachTestOnceAndRepeatsItInTheSoakRun() throws Exception {
    add("TaggedTest");
    assertFalse(run("quick,kills,feeds,soak"));
    assertLinesMatch(
        List.of(
            "kills +passed +1 tests.*",
            "feeds +failed +0 tests.*",
            "quick +passed +1 tests.*",
            "soak +passed +2 tests.*",
            "Tests run: 4, Failures: 1, Skipped: 0",
            "FAILED feeds no tests were found"),
        report("summary.txt"));
    assertTrue(report("kills/module/" + PREFIX + "TaggedTest.log").contains("soak=false"));
    assertTrue(report("soak/module/" + PREFIX + "TaggedTest.log").contains("soak=true"));
  }

  @Test
  void run_restrictedToModules_omitsTheLongTestsOfOtherModules() throws Exception {
    add("TaggedTest");
    assertFalse(run("quick,kills,soak", "--only=kills:module,soak:other"));
    assertLinesMatch(
        List.of(
            "kills +passed +1 tests.*",
            "quick +passed +1 tests.*",
            "soak +failed +0 tests.*",
            "Tests run: 2, Failures: 1, Skipped: 0",
            "FAILED soak no tests were found"),
        report("summary.txt"));
  }

  @Test
  void run_failures_runsAllClassesAndNamesEachFailureLast() throws Exception {
    add(
        "EmptyTest",
        "ExitingTest",
        "FailingSetupTest",
        "FailingTest",
        "SkippingTest",
        "TaggedTest");
    assertFalse(run("quick"));
    List<String> summary = report("summary.txt");
    assertEquals("Tests run: 8, Failures: 6, Skipped: 1", summary.get(2));
    assertLinesMatch(
        List.of(
            ".*EmptyTest: has no tests",
            ".*FailingSetupTest: .*no server",
            ".*FailingTest#fails: .*two lines",
            ".*FailingTest#generatesNothing: generated no tests",
            ".*SkippingTest#aborted: a program is missing .unexpected skip.*",
            ".*ExitingTest: the JVM exited with status 0.*"),
        summary.stream().skip(3).sorted().toList());
  }

  @Test
  void run_skipsAllowed_listsThemAndMarksTheSuiteIncomplete() throws Exception {
    add("SkippingTest");
    assertTrue(run("quick", "--allow-skips"));
    assertLinesMatch(
        List.of(
            "skipped .*#aborted: a program is missing",
            "skipped .*#disabled: not applicable",
            "quick +incomplete.*",
            "Tests run: 2, Failures: 0, Skipped: 2"),
        report("summary.txt"));
  }

  @Test
  void run_namedClasses_runsOnlyThoseAndRejectsAnUnknownOne() throws Exception {
    add("FailingTest", "TaggedTest");
    assertTrue(run("quick", "-Dtest=Samples$TaggedTest"));
    assertLinesMatch(
        List.of("suite.*", "quick\tmodule\t.*TaggedTest\t1\t0\t0\t\\d+\t\\d+"),
        report("classes.tsv"));
    assertFalse(run("quick", "-Dtest=Samples$TaggedTest,TypoTest"));
  }

  @Test
  void run_classTaggedAlone_finishesBeforeAnotherStarts() throws Exception {
    add("TaggedTest", "WholeMachineTest");
    assertTrue(run("quick"));
    assertLinesMatch(
        List.of("suite.*", ".*WholeMachineTest.*", ".*TaggedTest.*"), report("classes.tsv"));
  }

  @Test
  void run_jvmCannotStart_fails() throws Exception {
    add("TaggedTest");
    assertFalse(run("quick", "-Xmx1k"));
    assertTrue(report("summary.txt").getLast().contains("exited with status 1"));
  }

  @Test
  void worker_classHangs_dumpsThreadsAndKillsTheJvm() throws Exception {
    Job job =
        new Job(Suite.QUICK, new TestModule(root, "module"), PREFIX + "HangingTest", 1, false);
    Path log = root.resolve("log");
    Worker worker = new Worker(job, List.of());
    try {
      assertEquals(1, worker.run(PREFIX + "TaggedTest", Duration.ofMinutes(5), log).passed());
      // This class takes longer than its timeout, but its tests keep finishing.
      assertEquals(150, worker.run(PREFIX + "SlowTest", Duration.ofSeconds(6), log).passed());
      Result result = worker.run(job.className(), Duration.ofSeconds(1), log);
      assertTrue(result.failures().getFirst().reason().startsWith("timed out"));
      assertTrue(Files.readString(log).contains("WorkerMain.main"));
      assertFalse(worker.canRun(job));
    } finally {
      worker.stop();
    }
  }

  private void add(String... samples) throws IOException {
    for (String sample : samples) {
      write("module/src/test/java/" + PREFIX.replace('.', '/') + sample + ".java", "");
    }
  }

  private boolean run(String... suitesAndOptions) throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of(root.toString(), root + "/durations", "module"));
    arguments.addAll(List.of(suitesAndOptions));
    return Runner.run(arguments);
  }

  private List<String> report(String name) throws IOException {
    return Files.readAllLines(root.resolve("target/test-reports").resolve(name));
  }

  private void write(String name, String text) throws IOException {
    Files.createDirectories(root.resolve(name).getParent());
    Files.writeString(root.resolve(name), text);
  }
}
