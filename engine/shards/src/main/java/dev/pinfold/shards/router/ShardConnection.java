package dev.pinfold.shards.router;

import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.wire.Conversation;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A connection to the leader of one shard. For use by one thread at a time.
final class ShardConnection implements AutoCloseable {
  private final Router router;
  private final Route route;
  private final Conversation conversation;

  ShardConnection(Router router, Route route, Conversation conversation) {
    this.router = router;
    this.route = route;
    this.conversation = conversation;
  }

  Route route() {
    return route;
  }

  Conversation conversation() {
    return conversation;
  }

  <T> T ask(Request request, Class<T> reply) {
    return askAll(List.of(this), _ -> request, reply, () -> {}).getFirst();
  }

  /// Sends requests to several shards in parallel. Collects all responses before it throws a
  /// failure, and prefers a retryable shard failure to an error in the request.
  ///
  /// @param meanwhile runs periodically while a response is slow
  static <T> List<T> askAll(
      List<ShardConnection> connections,
      Function<ShardConnection, Request> request,
      Class<T> reply,
      Runnable meanwhile) {
    List<T> replies = new ArrayList<>(connections.size());
    ProblemException failure = null;
    List<ShardConnection> asked = new ArrayList<>(connections.size());
    for (ShardConnection connection : connections) {
      Request made = request.apply(connection);
      try {
        connection.conversation.send(made);
        asked.add(connection);
      } catch (ProblemException e) {
        failure = connection.failed(e, failure);
      }
    }
    for (ShardConnection connection : asked) {
      try {
        replies.add(connection.conversation.receive(reply, meanwhile));
      } catch (ProblemException e) {
        failure = connection.failed(e, failure);
      }
    }
    if (failure != null) {
      throw failure;
    }
    return replies;
  }

  private ProblemException failed(ProblemException now, @Nullable ProblemException before) {
    if (Thread.currentThread().isInterrupted()) {
      return now;
    }
    router.failed(route.shard(), conversation.address(), now);
    return before == null
            || (RetryableErrors.isRetryable(now) && !RetryableErrors.isRetryable(before))
        ? now
        : before;
  }

  /// Ends the view or transaction on this connection.
  void end() {
    conversation.end();
  }

  @Override
  public void close() {
    conversation.close();
  }
}
