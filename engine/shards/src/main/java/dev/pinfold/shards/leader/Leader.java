package dev.pinfold.shards.leader;

import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Request;

/// The leader of a shard or of the directory, for one leader term.
///
/// Safe for use by many threads.
public interface Leader {
  /// Serves a request, including the follow-up requests of a transaction or view that it starts.
  ///
  /// @throws ProblemException the error to send as the response
  void answer(Request request, Caller caller);

  /// Prepares for a leadership transfer: rejects new requests and lets those in flight finish.
  void retire();

  /// Stops the background threads. Called after the leader term has ended.
  void close();

  boolean hasEnded();
}
