package dev.pinfold.volumes.plan;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.SnapshotName;
import java.util.List;

/// An ordered list of commands for one pool, with notes for the operator. It cannot modify anything
/// outside its root dataset.
///
/// A plan is the difference between the desired and the current state. To resume an interrupted
/// plan, compute it again.
///
/// @param root the root dataset
/// @param pool the pool's GUID, because a pool name can be reused
/// @param steps the commands, in order
/// @param notes information for the operator who approves the plan
public record Plan(DatasetName root, String pool, List<Step> steps, List<String> notes) {

  /// @throws ProblemException `outside_root`
  public Plan {
    steps = List.copyOf(steps);
    notes = List.copyOf(notes);
    for (Step step : steps) {
      if (!dataset(step.command().subject()).isWithin(root)) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.INVALID,
                    ErrorCodes.OUTSIDE_ROOT,
                    "a plan must not modify anything outside its root dataset")
                .with("dataset", step.command().subject())
                .with("root", root.text()));
      }
    }
  }

  private static DatasetName dataset(String subject) {
    return subject.contains("@") || subject.contains("#")
        ? SnapshotName.parse(subject).dataset()
        : new DatasetName(subject);
  }

  /// Whether there is nothing to do.
  public boolean isEmpty() {
    return steps.isEmpty();
  }

  /// Whether one of its steps destroys.
  public boolean destroys() {
    return steps.stream().anyMatch(Step::destroys);
  }
}
