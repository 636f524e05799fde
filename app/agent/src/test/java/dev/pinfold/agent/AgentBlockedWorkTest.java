package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.Placement.Status;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.verify.PinFilter;
import dev.pinfold.content.kubo.KuboClient;
import dev.pinfold.content.kubo.KuboTimeouts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Work that cannot proceed, because of a garbage collection, an outage or a missing block.
@Tag("daemons")
final class AgentBlockedWorkTest extends AgentFixture {

  @Test
  void incompleteDagIsNotPinnedOutsideATransferSlot() {
    LocalPins.Result result;
    try (KuboClient client = new KuboClient(proxy.api(), KuboTimeouts.DEFAULT)) {
      result =
          new LocalPins(client, new PinFilter())
              .pin(parentOf(parentOf(absent())), true, false, null);
    }
    assertEquals(LocalPins.Result.INCOMPLETE, result);
    assertEquals(List.of(), proxy.added());
  }

  @Test
  void daemonsOwnCollectionDelaysPinsAndDropsUnpins() throws InterruptedException {
    String small = local();
    String kept = pinned(List.of(parentOf(small))).getFirst();
    String last = absent();
    String slow = parentOf(last);
    CountDownLatch fetching = new CountDownLatch(1);
    Thread transfer =
        Thread.ofVirtual().start(() -> daemon.pinAdd(slow, true, _ -> fetching.countDown()));
    fetching.await();
    Thread collection = Thread.ofVirtual().start(() -> daemon.repoGc(_ -> {}));
    Await.until(
        "the collection blocks pins",
        () ->
            new LocalPins(daemon, new PinFilter()).pin(local(), false, false, null)
                == LocalPins.Result.INCOMPLETE);

    Duration brief = Duration.ofSeconds(3);
    Agent agent =
        agent(
            LIMITS,
            times(Duration.ofMillis(200), Duration.ZERO),
            new KuboTimeouts(
                NO_STALL, brief.multipliedBy(2), brief, NO_STALL, NO_STALL, NO_STALL, NO_STALL));
    want(small);
    server.want(WorkItem.unpin(kept, 2));
    Await.until("the unpin is dropped", () -> agent.figures().counts().cancelled() == 1);
    provide(last);
    transfer.join();
    collection.join();
    await(small, Status.PINNED);
    assertEquals(0, agent.figures().counts().failed());
    assertTrue(pins().containsAll(List.of(small, kept)));
  }

  @Test
  void runningAndWaitingUnpinsAreDroppedInAnOutage() {
    List<String> cids = pinned(local(5));
    Agent agent = idleAgent();
    proxy.script("pin/rm", _ -> new CountDownLatch(1).await());
    cids.forEach(cid -> server.want(WorkItem.unpin(cid, 2)));
    Await.until("three unpins wait", () -> agent.figures().inFlight().queued() == 3);
    proxy.script("id", exchange -> exchange.refuse("the daemon is shutting down"));
    Await.until("two unpins are cancelled", () -> agent.figures().counts().cancelled() == 2);
    proxy.script("pin/rm", proxy::forward);
    proxy.script("id", proxy::forward);
    await(want(local()), Status.PINNED);
    assertTrue(pins().containsAll(cids));

    cids.forEach(server::retry);
    Await.until("the repeated unpins are done", () -> pins().size() == 1);
  }
}
