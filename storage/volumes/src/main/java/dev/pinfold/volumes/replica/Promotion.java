package dev.pinfold.volumes.replica;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.volumes.plan.Plan;
import dev.pinfold.volumes.plan.Step;
import dev.pinfold.volumes.tool.Dataset;
import dev.pinfold.volumes.tool.DatasetName;
import dev.pinfold.volumes.tool.FailureType;
import dev.pinfold.volumes.tool.ZfsCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Promotes a replica to be the writable primary.
///
/// Among a dataset and its replicas, only the one with the highest *generation* accepts writes and
/// sends streams. A promotion consists of one plan on each host, with a final replication between:
///
/// ```text
/// source:  readonly=on, pinfold:fenced=G+1       the source stops accepting writes
///          (final replication)
/// target:  pinfold:generation=G+1, readonly=off  the target becomes the primary
/// ```
///
/// The planner rejects a source with a lower generation, so an old primary that returns cannot
/// overwrite the new one. If the source was unreachable, its writes after the last replication are
/// missing from the new primary, and the planner reports them as a divergence on failback.
public final class Promotion {

  private Promotion() {}

  /// What ends writing on the source. Whatever has files open there is to be stopped before: ZFS
  /// makes a file system that is in use read-only only in name.
  ///
  /// @param root outside of which nothing is touched
  /// @throws ProblemException `zfs_not_found`
  public static Plan fence(Side source, DatasetName root) {
    Dataset found = there(source);
    long generation = found.property(Side.GENERATION).number();
    List<Step> steps = new ArrayList<>();
    if (!isFenced(found)) {
      steps.add(
          Step.of(
              "stop writes on " + source.label(),
              ZfsCommand.zfs(
                  source.dataset(),
                  "set",
                  "readonly=on",
                  Side.FENCED + "=" + (generation + 1),
                  source.dataset())));
    }
    return new Plan(
        root,
        source.zfs().poolGuid(source.dataset().pool()),
        steps,
        List.of(
            "the server on that host must be stopped, and will no longer start on this dataset"));
  }

  private static boolean isFenced(Dataset dataset) {
    return dataset.property(Side.FENCED).number() > dataset.property(Side.GENERATION).number()
        && dataset.property("readonly").value().equals("on");
  }

  /// What makes the target the one that is written to.
  ///
  /// @param source null if it cannot be reached, and somebody said that this is to be done anyway
  /// @param mountpoint where it is to be mounted; null for where it inherits
  /// @throws ProblemException `source_not_fenced`, `replica_incomplete`, `zfs_not_found`
  public static Plan promote(
      @Nullable Side source, Side target, DatasetName root, @Nullable Path mountpoint) {
    Dataset found = there(target);
    long generation = found.property(Side.GENERATION).number();
    if (target.target().last() == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.REPLICA_INCOMPLETE,
                  "cannot promote the replica: it has not received a complete snapshot yet")
              .with("target", target.label()));
    }
    boolean isWritable =
        found.property("readonly").value().equals("off")
            && !found.property(Side.FENCED).isSet()
            && generation > 0;
    long next = generation + 1;
    if (source != null) {
      Dataset old = there(source);
      if (!isFenced(old)) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.CONFLICT,
                    ErrorCodes.SOURCE_NOT_FENCED,
                    "the source is still writable: stop its server and fence it first")
                .with("source", source.label()));
      }
      next = Math.max(next, old.property(Side.FENCED).number());
      isWritable &= generation >= old.property(Side.FENCED).number();
    }
    return new Plan(
        root,
        target.zfs().poolGuid(target.dataset().pool()),
        isWritable ? List.of() : steps(target, next, mountpoint, found),
        source == null
            ? List.of(
                "the source was not fenced: if its server is still running, both databases accept"
                    + " writes; writes to the source since the last replication are missing here",
                "if the source returns, its older generation prevents it from replicating; fence it before its server"
                    + " starts")
            : List.of("the old source can now receive streams from this dataset (failback)"));
  }

  private static List<Step> steps(
      Side target, long generation, @Nullable Path mountpoint, Dataset found) {
    DatasetName dataset = target.dataset();
    List<Step> steps = new ArrayList<>();
    if (found.property("receive_resume_token").isSet()) {
      steps.add(
          Step.destroying(
              "discard the partially received stream",
              ZfsCommand.zfs(dataset, "receive", "-A", dataset)));
    }
    if (found.property(Side.FENCED).isSet()) {
      steps.add(
          Step.of("remove the fence", ZfsCommand.zfs(dataset, "inherit", Side.FENCED, dataset)));
    }
    List<Object> set = new ArrayList<>(List.of("canmount=on"));
    if (mountpoint != null) {
      set.add("mountpoint=" + mountpoint);
    }
    set.add(Side.GENERATION + "=" + generation);
    set.add("readonly=off");
    set.add(dataset);
    steps.add(
        Step.of(
            "set the generation to " + generation + " and make the dataset writable",
            ZfsCommand.zfs(dataset, "set", set)));
    return steps;
  }

  private static Dataset there(Side side) {
    Dataset found = side.look();
    if (found == null) {
      throw FailureType.NOT_FOUND.failure("promote", side.label(), "");
    }
    return found;
  }

  /// Refuses a dataset that another one has taken the place of: to be asked before a database on it
  /// is opened.
  ///
  /// @throws ProblemException `dataset_fenced`
  public static void verifyWritable(Side side) {
    Dataset found = side.look();
    if (found != null && found.property(Side.FENCED).isSet()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.DATASET_FENCED,
                  "this dataset is fenced because a replica was promoted; it becomes writable again only"
                      + " if it is promoted in turn")
              .with("dataset", side.label())
              .with("generation", found.property(Side.FENCED).value()));
    }
  }
}
