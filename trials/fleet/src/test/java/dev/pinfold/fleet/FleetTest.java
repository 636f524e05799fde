package dev.pinfold.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import dev.pinfold.fleet.scenario.Generator;
import dev.pinfold.fleet.scenario.Generator.Profile;
import dev.pinfold.fleet.scenario.Scenario;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.systems.Scale;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("lengths")
@Tag("soak")
class FleetTest {
  static final Path SEQUENCES = Path.of("src/test/sequences");

  private static final int SEEDS =
      Scale.of(Boolean.getBoolean("tests.atLength") ? 200 : 40, 10_000);
  private static final int SCHEDULES = Scale.of(Boolean.getBoolean("tests.atLength") ? 3 : 1, 3);
  private static final Simulator SIMULATOR = new Simulator();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, SEEDS);
  }

  /// Each seed is a separate test, so that the timeout does not depend on the number of seeds.
  @ParameterizedTest
  @MethodSource("seeds")
  void scenario_drawnFromSeed_keepsAllInvariants(long seed) {
    assertPasses(Generator.draw(seed, seed <= SEEDS / 2 ? Profile.STRICT : Profile.LYING));
  }

  static Stream<Scenario> scenariosWithoutBackups() {
    return LongStream.iterate(1, seed -> seed + 1)
        .mapToObj(seed -> Generator.draw(seed, Profile.STRICT))
        .filter(scenario -> !scenario.steps().contains("backup"))
        .limit(SEEDS / 20);
  }

  @ParameterizedTest(name = "[{index}]")
  @MethodSource("scenariosWithoutBackups")
  void scenario_onTheEmbeddedStore_keepsAllInvariants(Scenario scenario) {
    assertPasses(Scenario.parse(scenario + "; set embedded 1"));
  }

  static List<Path> sequences() throws IOException {
    try (Stream<Path> files = Files.walk(SEQUENCES)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("sequences")
  void storedSequenceKeepsAllInvariants(Path file) throws IOException {
    Scenario.parse(Files.readString(file)).schedules(SCHEDULES).forEach(FleetTest::assertPasses);
  }

  private static void assertPasses(Scenario scenario) {
    SIMULATOR
        .run(scenario)
        .ifPresent(
            violation -> {
              throw new AssertionError(
                  "seed " + scenario.seed() + ": " + SIMULATOR.explain(scenario, violation),
                  violation);
            });
  }

  @Test
  @Tag("models")
  void seedGivesTheSameTraceInAnotherJvm() throws Exception {
    // The other JVM initializes its classes during the trace, and this one before.
    assertPasses(Generator.draw(1, Profile.LYING));
    List<String> here = new ArrayList<>();
    for (long seed = 1; seed <= 8; seed++) {
      SIMULATOR.run(Generator.draw(seed, Profile.LYING), here::add, null);
    }
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@jvm.options",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                FleetCommand.class.getName(),
                "--trace",
                "1..8")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    List<String> there = new String(other.getInputStream().readAllBytes(), UTF_8).lines().toList();
    assertEquals(0, other.waitFor());
    assertIterableEquals(here, there.subList(0, there.size() - 1));
  }

  @Test
  void invalidStepFailsAndShrinksToItself() {
    Scenario scenario = Scenario.parse("join p1 local; pin alice a 1 1; explode p1; wait 5");
    Violation violation = SIMULATOR.run(scenario).orElseThrow();
    assertEquals(List.of("explode p1"), SIMULATOR.shrink(scenario, violation).steps());
  }
}
