package dev.pinfold.shards.leader;

import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Request;

/// The work of a tenure. Safe for use by many threads.
public interface Leader {
  /// Replies to a request, and to those that belong to it.
  ///
  /// @throws ProblemException that is to be the reply
  void answer(Request request, Caller caller);

  /// Takes no more requests, and lets those under way end: the lead is to be handed on.
  void retire();

  /// Ends its threads, once the tenure has ended.
  void close();

  boolean hasEnded();
}
