package dev.pinfold.volumes.plan;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.spec.KeySource;
import dev.pinfold.volumes.tool.Tool;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Executes an approved plan, and nothing beyond it.
///
/// The plan is recomputed from the current state before the first step, which drops steps that are
/// already done. If the new plan has a step that was not approved, nothing is executed. After the
/// last step the plan is recomputed again and must be empty, which verifies the result.
public final class Execution {

  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private final Tool tool;
  private final Function<KeySource, byte[]> keys;
  private final Consumer<Step> progress;

  /// For plans none of whose steps has a key.
  ///
  /// @param progress hears of each step before it is done
  public Execution(Tool tool, Consumer<Step> progress) {
    this(
        tool,
        _ -> {
          throw new IllegalStateException("a step of this plan needs a key, but none can be read");
        },
        progress);
  }

  /// @param keys gives the bytes of keys that steps need
  /// @param progress hears of each step before it is done
  public Execution(Tool tool, Function<KeySource, byte[]> keys, Consumer<Step> progress) {
    this.tool = tool;
    this.keys = keys;
    this.progress = progress;
  }

  /// Executes a plan.
  ///
  /// @param approved what was printed and agreed to
  /// @param again makes the same plan from what is there now
  /// @param destroy whether steps that destroy are agreed to
  /// @return how many steps there were to do
  /// @throws ProblemException `plan_stale`, `plan_destroys`, `plan_incomplete`, or the failure of a
  ///     step, after which it can be executed again
  @CanIgnoreReturnValue
  public int run(Plan approved, Supplier<Plan> again, boolean destroy) {
    Plan now = again.get();
    verifyUnchanged(approved, now);
    if (now.destroys() && !destroy) {
      Step first = now.steps().stream().filter(Step::destroys).findFirst().orElseThrow();
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.PLAN_DESTROYS,
                  "the plan destroys data and requires confirmation; nothing was changed")
              .with("step", first.command().toString()));
    }
    for (Step step : now.steps()) {
      progress.accept(step);
      run(step);
    }
    if (!now.isEmpty()) {
      Plan left = again.get();
      if (!left.isEmpty()) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.PLAN_INCOMPLETE,
                    "all steps succeeded, but the pool still differs from the plan; another process may have changed it")
                .with("step", left.steps().getFirst().command().toString()));
      }
    }
    return now.steps().size();
  }

  /// Does one step, without asking anything.
  ///
  /// @throws ProblemException the failure of the command
  public void run(Step step) {
    if (step.key() == null) {
      tool.run(step.command(), PATIENCE);
      return;
    }
    byte[] key = keys.apply(step.key());
    try {
      tool.run(step.command(), PATIENCE, key);
    } finally {
      Arrays.fill(key, (byte) 0);
    }
  }

  private static void verifyUnchanged(Plan approved, Plan now) {
    Set<String> known =
        approved.steps().stream()
            .map(step -> step.command().toString())
            .collect(Collectors.toSet());
    boolean isSamePool = approved.pool().equals(now.pool()) && approved.root().equals(now.root());
    for (Step step : now.steps()) {
      if (!isSamePool || !known.contains(step.command().toString())) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.PLAN_STALE,
                    "the pool has changed since the plan was created; nothing was changed: create the plan"
                        + " again")
                .with("step", step.command().toString()));
      }
    }
  }
}
