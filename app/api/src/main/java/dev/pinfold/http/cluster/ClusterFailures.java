package dev.pinfold.http.cluster;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.Handler;
import dev.pinfold.http.error.Failure;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PeerId;

/// Translates problems into IPFS Cluster's messages and status codes. Its clients display the
/// message unchanged, and some match on it.
final class ClusterFailures {

  private ClusterFailures() {}

  /// Wraps a handler so that its problems are reported as IPFS Cluster reports them.
  static Handler translatingErrors(Handler handler) {
    return exchange -> {
      try {
        handler.handle(exchange);
      } catch (ProblemException e) {
        throw of(e);
      }
    };
  }

  private static RuntimeException of(ProblemException e) {
    Problem problem = e.problem();
    return switch (problem.code()) {
      // IPFS Cluster detects these after its API layer and reports them as server errors.
      case ErrorCodes.EXPIRED_ALREADY,
          ErrorCodes.INVALID_REPLICATION,
          ErrorCodes.PINNED_RECURSIVELY,
          ErrorCodes.NOT_ENOUGH_PEERS,
          ErrorCodes.OTHER_PIN_TYPE,
          ErrorCodes.PART_OF_SHARDED_PIN,
          ErrorCodes.SHARDED_PIN_NOT_UPDATABLE ->
          Failure.of(500, problem.code(), problem.message()).raise();
      case ErrorCodes.NOT_PINNED -> Failure.of(404, problem.code(), problem.message()).raise();
      default -> e;
    };
  }

  /// The CID in a path or a parameter.
  static Cid cid(String text) {
    try {
      return Cid.parse(text);
    } catch (ProblemException e) {
      throw Failure.of(
              400,
              ErrorCodes.INVALID_CID,
              "error decoding Cid: invalid cid: " + e.problem().message())
          .raise();
    }
  }

  /// The peer id in a path.
  static String peer(Exchange exchange) {
    String text = exchange.path("peer");
    try {
      return PeerId.parse(text).toString();
    } catch (ProblemException e) {
      throw Failure.of(
              400, ErrorCodes.INVALID_PEER_ID, "error decoding Peer ID: " + e.problem().message())
          .raise();
    }
  }
}
