package dev.pinfold.fleet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.pinfold.fleet.scenario.Scenario;
import dev.pinfold.fleet.scenario.Violation;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("models")
class MutantsTest {
  /// Any change to the product changes the thread schedule of a seed, so a race gets many attempts.
  private static final int SCHEDULES = Integer.getInteger("pinfold.fleet.schedules", 400);

  private static final Simulator UNCHANGED = new Simulator();

  @ParameterizedTest
  @EnumSource
  void revertedFixBreaksAnInvariant(Mutant mutant) throws IOException {
    String name = mutant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    Scenario stored =
        Scenario.parse(Files.readString(FleetTest.SEQUENCES.resolve("mutants", name + ".txt")));
    Simulator mutated = new Simulator(mutant.patches());
    Scenario detecting =
        stored
            .schedules(SCHEDULES)
            .filter(scenario -> mutated.run(scenario).isPresent())
            .findFirst()
            .orElse(null);
    assertNotNull(detecting, "the simulation did not detect " + mutant);
    Violation violation = mutated.run(detecting).orElseThrow();
    System.out.println(mutant + ", seed " + detecting.seed() + ": " + violation.getMessage());
    assertNotEquals(Violation.INTERNAL_ERROR, violation.invariant(), violation.getMessage());
    assertEquals(Optional.empty(), UNCHANGED.run(detecting));
  }
}
