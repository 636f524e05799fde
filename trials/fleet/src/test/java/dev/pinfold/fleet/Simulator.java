package dev.pinfold.fleet;

import dev.pinfold.fleet.kubo.Contents;
import dev.pinfold.fleet.kubo.DaemonCall;
import dev.pinfold.fleet.runtime.Patch;
import dev.pinfold.fleet.runtime.Scheduler;
import dev.pinfold.fleet.runtime.SimulationLoader;
import dev.pinfold.fleet.scenario.Scenario;
import dev.pinfold.fleet.scenario.Shrinker;
import dev.pinfold.fleet.scenario.Violation;
import dev.pinfold.fleet.world.AgentIo;
import dev.pinfold.fleet.world.World;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs scenarios on one rewritten copy of the product's classes.
final class Simulator {
  /// The prefixes of the classes that are not rewritten. They use no real clock, thread or I/O.
  private static final List<String> SHARED =
      List.of("fleet.runtime.", "fleet.scenario.", "fleet.kubo.", "model.", "base.Problem");

  private final Method entry;

  Simulator() {
    this(List.of());
  }

  Simulator(List<Patch> mutation) {
    List<Patch> patches = new ArrayList<>(mutation);
    patches.addAll(AgentIo.PATCHES);
    // TimeLimit keeps threads and requests in static fields, which would outlive a run.
    for (String method : List.of("<clinit>", "watch", "close")) {
      patches.add(Patch.skip("http.limit.TimeLimit", method));
    }
    try {
      entry =
          new SimulationLoader(patches, SHARED)
              .loadClass(World.class.getName())
              .getMethod("run", Scenario.class, Scheduler.class, Consumer.class);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  Optional<Violation> run(Scenario scenario) {
    return run(scenario, null, null);
  }

  Optional<Violation> run(
      Scenario scenario, @Nullable Consumer<String> trace, @Nullable Consumer<DaemonCall> calls) {
    Scheduler scheduler =
        new Scheduler(
            scenario.seed(),
            trace == null
                ? null
                : line -> trace.accept(Contents.abbreviate(line).replace('\n', ' ')));
    try {
      return Optional.ofNullable((Throwable) entry.invoke(null, scenario, scheduler, calls))
          .map(
              failure ->
                  failure instanceof Violation violation ? violation : new Violation(failure));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns a short scenario that breaks the same invariant.
  Scenario shrink(Scenario scenario, Violation violation) {
    return Shrinker.shrink(
        scenario,
        candidate ->
            run(candidate)
                .filter(other -> other.invariant().equals(violation.invariant()))
                .isPresent());
  }

  /// Shrinks a failing scenario, and describes the failure and the command that replays it.
  String explain(Scenario scenario, Violation violation) {
    Scenario shrunk = shrink(scenario, violation);
    return run(shrunk)
            .map(Violation::getMessage)
            .orElse("not repeatable: " + violation.getMessage())
        + "\n  ./dev fleet '"
        + shrunk
        + "'";
  }
}
