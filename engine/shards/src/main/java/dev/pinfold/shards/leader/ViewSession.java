package dev.pinfold.shards.leader;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.ShardDatabase;
import dev.pinfold.replication.Readership;
import dev.pinfold.shards.map.CollectionInfo;
import dev.pinfold.shards.map.Route;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Serves one shard's part of a read view. It reads the replica's database rather than the leader's
/// state, so it survives leader changes and splits as long as the replica runs.
///
/// Not thread-safe.
final class ViewSession implements AutoCloseable {
  /// The maximum number of views per node. Each one uses a thread and retains old versions.
  static final int VIEWS_MAX = 2_000;

  /// How long a view waits for transactions before it reports them as pending.
  private static final Duration BRIEFLY = Duration.ofMillis(20);

  private final LeaderContext context;
  private final Readership readership;
  private final Route route;
  private final Cursors cursors;
  private InDoubtWrites inDoubt;
  private ShardDatabase.@Nullable View view;
  private Gate.@Nullable Closure closure;

  private ViewSession(LeaderContext context, Readership readership, Route route) {
    this.context = context;
    this.readership = readership;
    this.route = route;
    this.cursors =
        new Cursors(
            (collection, slots) ->
                view().source(CollectionInfo.stored(collection), slots.from(), slots.to()),
            route.slots(),
            context::countUser);
    this.inDoubt = new InDoubtWrites(context, List.of());
  }

  /// Serves requests until the view ends.
  static void serve(
      LeaderContext context, @Nullable Readership readership, Request.Look first, Caller caller) {
    Semaphore views = context.host.tally().views;
    if (!views.tryAcquire()) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.LIMIT,
              ErrorCodes.TOO_MANY_VIEWS,
              "a node has reached its limit of "
                  + VIEWS_MAX
                  + " open read views: close some cursors"));
    }
    try {
      if (readership == null || !readership.enter()) {
        throw context.elsewhere("its leader is starting");
      }
      try (ViewSession session = new ViewSession(context, readership, first.route())) {
        session.serve(first, caller);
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
          caller.reply(answer(request, caller));
        } catch (ProblemException e) {
          caller.refuse(e);
        }
      }
    }
    if (readership.hasEnded()) {
      caller.link().close();
    }
  }

  private Object answer(Request request, Caller caller) {
    inDoubt.check(request);
    return switch (request) {
      case Request.Look look -> look(look);
      case Request.Confirm _ -> confirm();
      case Request.Count count ->
          new Reply.Counted(LeaderContext.counters(view(), count.prefix(), route.slots()));
      case Request.Reading reading -> cursors.answer(reading, caller.link());
      default -> throw new IllegalArgumentException(request.getClass() + " is not a view request");
    };
  }

  private ShardDatabase.View view() {
    return Objects.requireNonNull(view);
  }

  private Reply.Seen look(Request.Look look) {
    context.require(route);
    long start = System.nanoTime();
    if (look.alone()) {
      inDoubt = context.awaitPending();
      takeMoment();
      context.confirm(start);
      context.require(route);
      return new Reply.Seen(Set.of(), Set.of());
    }
    Gate.Closure closed = context.gate.close(look.age(), closure);
    closure = closed;
    if (!closed.seen().pending().isEmpty()) {
      Set<String> pending = closed.seen().pending();
      context.tasks.await(() -> context.gate.haveLeft(pending), BRIEFLY);
      closed = context.gate.close(look.age(), closed);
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

  /// Confirms leadership as of now, when all shards have taken their snapshots. A new leader could
  /// have admitted transactions up to this point.
  private boolean confirm() {
    boolean undisturbed = context.gate.open(Objects.requireNonNull(closure));
    closure = null;
    context.confirm(System.nanoTime());
    context.require(route);
    return undisturbed;
  }

  @Override
  public void close() {
    if (closure != null) {
      context.gate.open(closure);
    }
    cursors.close();
    if (view != null) {
      view.close();
    }
  }
}
