package dev.pinfold.shards.leader;

import dev.pinfold.shards.wire.Request;
import java.util.List;
import java.util.function.Predicate;

/// The writes of the prepared transactions whose deciding shard is unavailable. A snapshot lacks
/// them although they may be committed, so it rejects the reads that could have seen them.
record InDoubtWrites(LeaderContext context, List<Session> sessions) {
  /// @throws ProblemException `shard_elsewhere` if the result of a request depends on the writes
  void check(Request request) {
    if (!sessions.isEmpty() && affect(request)) {
      throw context.awaitingDecision();
    }
  }

  private boolean affect(Request request) {
    return switch (request) {
      case Request.Read read -> include(read.collection(), read.ids()::contains);
      case Request.Open open -> {
        Integer slot = open.scan() instanceof Request.OfRows rows ? rows.slot() : null;
        yield include(open.collection(), id -> slot == null || slot == context.host.map().slot(id));
      }
      case Request.Describe describe ->
          !describe.schema() && include(describe.collection(), _ -> true);
      case Request.Count _ -> true;
      default -> false;
    };
  }

  private boolean include(int collection, Predicate<String> id) {
    return sessions.stream().anyMatch(session -> session.writes(collection, id));
  }
}
