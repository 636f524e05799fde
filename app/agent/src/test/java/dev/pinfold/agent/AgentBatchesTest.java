package dev.pinfold.agent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.agent.protocol.NamedOrigins;
import dev.pinfold.agent.protocol.WorkItem;
import dev.pinfold.agent.session.AgentOptions.Limits;
import dev.pinfold.model.Priority;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The calls that a burst of pins or unpins causes on a real daemon.
@Tag("daemons")
final class AgentBatchesTest extends AgentFixture {

  private final List<List<String>> calls = new CopyOnWriteArrayList<>();

  /// Starts an agent, and runs a burst while the daemon's first call of a command is delayed.
  private void burst(String command, Runnable afterVerification, List<WorkItem> items) {
    Agent agent = agent(Limits.DEFAULT, NO_STALL);
    Await.until("the agent has verified", () -> agent.figures().lastVerification() != null);
    afterVerification.run();
    calls.clear();
    CountDownLatch started = new CountDownLatch(1);
    proxy.script(
        command,
        exchange -> {
          calls.add(exchange.args());
          started.await();
          proxy.forward(exchange);
        });
    items.forEach(server::want);
    Await.until(
        "all items run",
        () ->
            agent.figures().inFlight().pinning() + agent.figures().inFlight().unpinning()
                == items.size());
    started.countDown();
    awaitAllPinned();
    assertEquals(0, agent.figures().counts().failed());
  }

  private static List<WorkItem> fresh(List<String> cids) {
    return cids.stream()
        .map(cid ->
            new WorkItem(
                cid,
                WorkItem.Action.PIN,
                true,
                1,
                0,
                List.of(),
                null,
                0,
                Priority.NORMAL,
                WorkItem.UNLIMITED,
                false,
                false,
                WorkItem.Backup.NONE,
                true,
                false,
                false,
                NamedOrigins.NONE))
        .toList();
  }

  private static List<WorkItem> unpins(List<String> cids) {
    return cids.stream().map(cid -> WorkItem.unpin(cid, 2)).toList();
  }

  @Test
  void pin_freshItems_asksForFewOfThem() {
    List<String> cids = local(96);
    burst("pin/ls", () -> {}, fresh(cids));
    assertEquals(Set.copyOf(cids), pins());
    // The canary checks add a few calls to the one per batch.
    assertTrue(calls.size() < cids.size() / 2, calls.size() + " calls");
  }

  @Test
  void pin_listedPinAmongFreshItems_isNotReplaced() {
    List<String> cids = local(12);
    pinned(List.of(cids.get(7)));
    burst("pin/ls", () -> {}, fresh(cids));
    assertFalse(proxy.added().contains(cids.get(7)));
    assertEquals(Set.copyOf(cids), pins());
  }

  @Test
  void pin_uploadAmongFreshItems_isNotReplaced() {
    String upload = local();
    List<WorkItem> items = new ArrayList<>(fresh(local(12)));
    items.add(7, WorkItem.pin(upload, 1));
    burst("pin/ls", () -> pinned(List.of(upload)), items);
    assertFalse(proxy.added().contains(upload));
  }

  @Test
  void pin_operatorHasPinnedTheBurst_replacesNoPin() {
    List<String> cids = local(40);
    burst("pin/ls", () -> pinned(cids), fresh(cids));
    assertEquals(List.of(), proxy.added());
  }

  @Test
  void unpin_burst_sharesCallsAndAsksForNoGuard() {
    List<String> cids = local(24).stream().map(this::parentOf).toList();
    burst(
        "pin/rm",
        () -> {
          pinned(cids);
          proxy.script("pin/ls", exchange -> exchange.refuse("unexpected call"));
        },
        unpins(cids));
    assertEquals(Set.of(), pins());
    assertTrue(calls.size() < cids.size() / 2, calls.size() + " calls");
  }

  @Test
  void unpin_batchWithMissingPins_removesTheOthers() {
    List<String> cids = local(12);
    burst("pin/rm", () -> pinned(cids.subList(4, 12)), unpins(cids));
    assertEquals(Set.of(), pins());
  }
}
