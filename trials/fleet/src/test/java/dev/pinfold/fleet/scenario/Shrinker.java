package dev.pinfold.fleet.scenario;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Shortens a failing scenario by delta debugging.
public final class Shrinker {
  /// Removing a step also changes the thread schedule, so single steps are tried with several.
  private static final int SCHEDULES = 3;

  private final Predicate<Scenario> fails;
  private Scenario best;

  private Shrinker(Scenario failing, Predicate<Scenario> fails) {
    this.best = failing;
    this.fails = fails;
  }

  /// Returns a scenario that still fails, and from which no single step can be removed.
  public static Scenario shrink(Scenario failing, Predicate<Scenario> fails) {
    Shrinker shrinker = new Shrinker(failing, fails);
    for (int size = failing.steps().size() / 2; size > 0; size /= 2) {
      shrinker.removeRanges(size, 1);
    }
    Scenario before;
    do {
      before = shrinker.best;
      shrinker.removeRanges(1, SCHEDULES);
    } while (!before.equals(shrinker.best));
    return shrinker.best;
  }

  private void removeRanges(int size, int schedules) {
    for (int end = best.steps().size(); end > 0; end -= size) {
      List<String> steps = new ArrayList<>(best.steps());
      steps.subList(Math.max(0, end - size), end).clear();
      best =
          new Scenario(best.seed(), steps)
              .schedules(schedules)
              .filter(fails)
              .findFirst()
              .orElse(best);
    }
  }
}
