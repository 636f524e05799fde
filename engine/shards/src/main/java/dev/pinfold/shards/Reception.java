package dev.pinfold.shards;

import dev.pinfold.base.ProblemException;
import dev.pinfold.replication.link.Link;
import dev.pinfold.replication.link.Topic;
import dev.pinfold.shards.leader.Leader;
import dev.pinfold.shards.map.Shard;
import dev.pinfold.shards.map.ShardMap;
import dev.pinfold.shards.wire.Caller;
import dev.pinfold.shards.wire.Refusals;
import dev.pinfold.shards.wire.Reply;
import dev.pinfold.shards.wire.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Takes the links that nodes and clients open, and gives their requests to the leaders here.
///
/// Safe for use by many threads.
final class Reception implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Reception.class.getName());

  /// For so long a link that is silent keeps its thread.
  private static final Duration KEPT = Duration.ofSeconds(2);

  private final ShardMap map;
  private final Copies copies;

  /// Calls of the engine are native: a long query would block the carrier of a virtual thread, and
  /// with it elections.
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("shard-request").factory());

  Reception(ShardMap map, Copies copies) {
    this.map = map;
    this.copies = copies;
  }

  /// Answers until the link ends. Who is not of this cluster yet may only ask for its map.
  void answer(Topic topic, Link link) {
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
      LOG.log(System.Logger.Level.DEBUG, () -> "a link has ended: " + e.problem().message());
      caller.link().close();
    }
  }

  private void answer(Request request, Caller caller) {
    try {
      switch (request) {
        case Request.Ping _ -> caller.reply(true);
        case Request.Probe probe ->
            caller.reply(
                new Reply.Probed(copies.leader(probe.shard()) != null, map.since(probe.since())));
        case Request.ToDirectory _ -> leader(Shard.DIRECTORY).answer(request, caller);
        case Request.ToShard to -> leader(to.shard()).answer(request, caller);
        case Request.End _ -> {}
        // Its transaction or view has ended by itself.
        default -> throw Refusals.gaveWay();
      }
    } catch (ProblemException e) {
      caller.refuse(e);
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "a request has failed by a defect", e);
      caller.link().close();
    }
  }

  private Leader leader(int shard) {
    Leader leader = copies.leader(shard);
    if (leader == null) {
      throw Refusals.elsewhere("shard " + shard + " has another leader");
    }
    return leader;
  }

  @Override
  public void close() {
    threads.shutdown();
  }
}
