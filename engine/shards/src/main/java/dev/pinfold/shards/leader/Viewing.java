package dev.pinfold.shards.leader;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.ShardDatabase;
import dev.pinfold.replication.Readership;
import dev.pinfold.shards.map.Listing;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// A shard's part in a view. It reads the copy, not the leader's state: so it outlasts the tenure,
/// and splits, for as long as the copy runs.
///
/// For one thread.
final class Viewing implements AutoCloseable {
  /// On one node: each has a thread, and keeps old versions.
  static final int VIEWS_MAX = 2_000;

  /// For so long a view waits for transactions before it says that they are pending.
  private static final Duration BRIEFLY = Duration.ofMillis(20);

  private final Office office;
  private final Readership readership;
  private final Route route;
  private final Cursors cursors;
  private ShardDatabase.@Nullable View view;
  private Gate.@Nullable Closure closure;

  private Viewing(Office office, Readership readership, Route route) {
    this.office = office;
    this.readership = readership;
    this.route = route;
    this.cursors =
        new Cursors(
            (collection, slots) ->
                view().source(Listing.stored(collection), slots.from(), slots.to()),
            route.slots());
  }

  /// Answers until the view ends.
  static void serve(
      Office office, @Nullable Readership readership, Request.Look first, Caller caller) {
    Semaphore views = office.host.tally().views;
    if (!views.tryAcquire()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.LIMIT,
              "too_many_views",
              "a node has " + VIEWS_MAX + " open views of shards: close some cursors"));
    }
    try {
      if (readership == null || !readership.enter()) {
        throw office.elsewhere("its leader is starting");
      }
      try (Viewing viewing = new Viewing(office, readership, first.route())) {
        viewing.serve(first, caller);
      } finally {
        readership.leave();
      }
    } finally {
      views.release();
    }
  }

  private void serve(Request first, Caller caller) {
    for (Request request = first;
        !(request instanceof Request.End) && !readership.hasEnded();
        request = caller.next(Duration.ofSeconds(1))) {
      if (request != null) {
        try {
          caller.reply(answer(request));
        } catch (ProblemException e) {
          caller.refuse(e);
        }
      }
    }
    if (readership.hasEnded()) {
      caller.link().close();
    }
  }

  private Object answer(Request request) {
    return switch (request) {
      case Request.Look look -> look(look);
      case Request.Confirm _ -> confirm();
      case Request.Count count ->
          new Reply.Counted(Office.counters(view(), count.prefix(), route.slots()));
      case Request.Reading reading -> cursors.answer(reading);
      default -> throw new IllegalArgumentException(request.getClass() + " is not for a view");
    };
  }

  private ShardDatabase.View view() {
    return Objects.requireNonNull(view);
  }

  private Reply.Seen look(Request.Look look) {
    office.require(route);
    long start = System.nanoTime();
    if (look.alone()) {
      office.awaitPending();
      takeMoment();
      office.confirm(start);
      office.require(route);
      return new Reply.Seen(Set.of(), Set.of());
    }
    Gate.Closure closed = office.gate.close(look.age(), closure);
    closure = closed;
    if (!closed.seen().pending().isEmpty()) {
      Set<String> pending = closed.seen().pending();
      office.chores.await(() -> office.gate.haveLeft(pending), BRIEFLY);
      closed = office.gate.close(look.age(), closed);
      closure = closed;
    }
    takeMoment();
    return closed.seen();
  }

  private void takeMoment() {
    if (view != null) {
      view.close();
    }
    view = new ShardDatabase(readership.database()).view();
  }

  /// All shards have their moments by now: another leader may have admitted transactions until
  /// then.
  private boolean confirm() {
    boolean undisturbed = office.gate.open(Objects.requireNonNull(closure));
    closure = null;
    office.confirm(System.nanoTime());
    office.require(route);
    return undisturbed;
  }

  @Override
  public void close() {
    if (closure != null) {
      office.gate.open(closure);
    }
    cursors.close();
    if (view != null) {
      view.close();
    }
  }
}
