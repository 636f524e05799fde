package dev.pinfold.agent;

import dev.pinfold.agent.protocol.Coordinator;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions;
import dev.pinfold.agent.session.Counter;
import dev.pinfold.agent.session.Heartbeats;
import dev.pinfold.agent.session.Outbox;
import dev.pinfold.agent.session.ServerOutageLog;
import dev.pinfold.base.Backoff;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Fetches work from the server whenever the [WorkTable] has capacity and the daemon is up.
final class WorkFetcher {

  /// The protocol's limit on items per response.
  private static final int ITEMS_MAX = 1_000;

  private static final int PER_GROUP = 256;
  private static final int PER_GROUP_MAX = 5_000;

  private final AgentOptions options;
  private final Coordinator coordinator;
  private final WorkTable table;
  private final Outbox outbox;
  private final Heartbeats heartbeats;
  private final Backoff backoff;
  private final ServerOutageLog server;
  private final Counter.Board counters;

  /// The epochs that stale acknowledgements have revealed since the current request began, by CID.
  /// A delayed response can contain older items, and the table rejects those only until the newer
  /// ones are done. Null between requests.
  private @Nullable Map<String, Long> newerEpochs;

  WorkFetcher(
      AgentOptions options,
      Coordinator coordinator,
      WorkTable table,
      Outbox outbox,
      Heartbeats heartbeats,
      Backoff backoff,
      ServerOutageLog server,
      Counter.Board counters) {
    this.options = options;
    this.coordinator = coordinator;
    this.table = table;
    this.outbox = outbox;
    this.heartbeats = heartbeats;
    this.backoff = backoff;
    this.server = server;
    this.counters = counters;
  }

  void run() throws InterruptedException {
    int room = table.awaitRoom();
    while (room > 0) {
      try {
        beginRequest();
        List<WorkItem> items =
            coordinator.work(
                options.peer(),
                Math.min(room, ITEMS_MAX),
                perGroup(room),
                options.times().workWait());
        server.answered(ServerOutageLog.Call.WORK);
        backoff.reset();
        if (items.isEmpty()) {
          // The server ends the request early when it has instructions for this peer.
          heartbeats.hurry();
        } else if (take(items) == 0) {
          // Avoids a busy loop with a server that repeats known items.
          Thread.sleep(options.times().pauseMin());
        }
      } catch (RuntimeException e) {
        server.failed(ServerOutageLog.Call.WORK, e);
        Thread.sleep(backoff.next());
      } finally {
        endRequest();
      }
      room = table.awaitRoom();
    }
  }

  private synchronized void beginRequest() {
    newerEpochs = new HashMap<>();
  }

  private synchronized void endRequest() {
    newerEpochs = null;
  }

  /// The limit shrinks as the queue fills, so that another owner's items always fit.
  private int perGroup(int room) {
    int usual = Math.clamp(2L * options.limits().pins(), PER_GROUP, PER_GROUP_MAX);
    return Math.clamp(room / 4, 1, usual);
  }

  /// Returns how many items were new.
  private int take(List<WorkItem> items) {
    counters.add(Counter.RECEIVED, items.size());
    int taken = 0;
    for (WorkItem item : items) {
      if (offer(item)) {
        taken++;
      } else {
        counters.count(Counter.KNOWN);
      }
    }
    return taken;
  }

  /// Queues the item with which the server has answered a stale acknowledgement.
  synchronized void offerCurrent(WorkItem item) {
    if (newerEpochs != null) {
      newerEpochs.merge(item.cid(), item.epoch(), Math::max);
    }
    offer(item);
  }

  /// Queues an item. Returns false if it is outdated or a duplicate, or if the table is full, in
  /// which case the server hands it out again.
  private synchronized boolean offer(WorkItem item) {
    return (newerEpochs == null || item.epoch() >= newerEpochs.getOrDefault(item.cid(), 0L))
        && !outbox.tellsEndOf(item)
        && table.offer(item);
  }
}
