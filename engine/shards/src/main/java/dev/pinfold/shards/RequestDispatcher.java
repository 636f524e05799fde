package dev.pinfold.shards;

import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.shards.leader.Leader;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import dev.pinfold.shards.wire.RetryableErrors;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Accepts links from nodes and clients, and dispatches their requests to the leaders on this node.
///
/// Safe for use by many threads.
final class RequestDispatcher implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(RequestDispatcher.class.getName());

  /// How long an idle link keeps its platform thread.
  private static final Duration KEPT = Duration.ofSeconds(2);

  private final ShardMap map;
  private final ReplicaManager copies;
  private final SplitBrainGuard guard;

  /// Requests run on platform threads because the engine makes native calls. A long query would pin
  /// the carrier of a virtual thread and could delay elections.
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("shard-request").factory());

  RequestDispatcher(ShardMap map, ReplicaManager copies, SplitBrainGuard guard) {
    this.map = map;
    this.copies = copies;
    this.guard = guard;
  }

  /// Serves requests until the link closes. A caller that has not joined this cluster may only ping
  /// the node and fetch its shard map.
  void answer(Topic topic, Link link) {
    guard.called(link);
    Caller caller = new Caller(link);
    while (link.isOpen()) {
      Request first = caller.next(Duration.ofMinutes(1));
      if (first instanceof Request.Probe || first instanceof Request.Ping) {
        answer(first, caller);
      } else if (first != null) {
        if (topic != Topic.TENANT || threads.isShutdown()) {
          return;
        }
        CompletableFuture.runAsync(() -> answerAll(first, caller), threads).join();
      }
    }
  }

  private void answerAll(Request first, Caller caller) {
    try {
      for (Request request = first; request != null; request = caller.next(KEPT)) {
        answer(request, caller);
      }
    } catch (ProblemException e) {
      LOG.log(System.Logger.Level.DEBUG, () -> "link closed: " + e.problem().message());
      caller.link().close();
    }
  }

  private void answer(Request request, Caller caller) {
    try {
      Problem fence = guard.fence();
      if (fence != null && !(request instanceof Request.End)) {
        // To other nodes, a fenced node is the same as one that is down.
        throw new ProblemException(
            Problem.of(Problem.Kind.UNAVAILABLE, Link.BROKEN, fence.message()));
      }
      switch (request) {
        case Request.Ping _ -> caller.reply(true);
        case Request.Probe probe ->
            caller.reply(
                new Reply.Probed(
                    copies.leader(probe.shard()) != null, map.since(probe.since()), true, true));
        case Request.CountUsers _ -> caller.reply(new Reply.ActiveUsers(copies.activeUsers()));
        case Request.ToDirectory _ -> leader(Shard.DIRECTORY).answer(request, caller);
        case Request.ToShard to -> leader(to.shard()).answer(request, caller);
        case Request.End _ -> {}
        // The request belongs to a transaction or view that has already ended on this node.
        default -> throw RetryableErrors.gaveWay();
      }
    } catch (ProblemException e) {
      caller.refuse(e);
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "internal error while serving a request", e);
      caller.link().close();
    }
  }

  private Leader leader(int shard) {
    Leader leader = copies.leader(shard);
    if (leader == null) {
      throw RetryableErrors.elsewhere("shard " + shard + " is not led by this node");
    }
    return leader;
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}
