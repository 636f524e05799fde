package dev.pinfold.shards.router;

import dev.pinfold.base.ProblemException;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.wire.Conversation;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A conversation with the leader of one shard. For one thread at a time.
final class Leg implements AutoCloseable {
  private final Router router;
  private final Route route;
  private final Conversation conversation;

  Leg(Router router, Route route, Conversation conversation) {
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

  /// Asks several at once. All that can answer have done so when one's failure is thrown; that of a
  /// shard comes before that of a request.
  ///
  /// @param meanwhile is run again and again if that takes long
  static <T> List<T> askAll(
      List<Leg> legs, Function<Leg, Request> request, Class<T> reply, Runnable meanwhile) {
    List<T> replies = new ArrayList<>(legs.size());
    ProblemException failure = null;
    List<Leg> asked = new ArrayList<>(legs.size());
    for (Leg leg : legs) {
      Request made = request.apply(leg);
      try {
        leg.conversation.send(made);
        asked.add(leg);
      } catch (ProblemException e) {
        failure = leg.failed(e, failure);
      }
    }
    for (Leg leg : asked) {
      try {
        replies.add(leg.conversation.receive(reply, meanwhile));
      } catch (ProblemException e) {
        failure = leg.failed(e, failure);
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
    return before == null || (Refusals.isPassing(now) && !Refusals.isPassing(before))
        ? now
        : before;
  }

  /// Ends the view or transaction on it.
  void end() {
    conversation.end();
  }

  @Override
  public void close() {
    conversation.close();
  }
}
