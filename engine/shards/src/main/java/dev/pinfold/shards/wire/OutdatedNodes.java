package dev.pinfold.shards.wire;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;

/// Creates the error for shard nodes from before 1.0.0, with which this version cannot work.
public final class OutdatedNodes {
  private OutdatedNodes() {}

  /// Returns the error for the node with this name or address.
  public static ProblemException rejection(String node) {
    return new ProblemException(
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.UPGRADE_INCOMPLETE,
            "shard node "
                + node
                + " runs a release before 1.0.0: upgrade all nodes to 1.0.0 first, or stop them all"
                + " and start them with this version"));
  }
}
