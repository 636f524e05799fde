package dev.pinfold.pins.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Ranges;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Servers divide the key space among themselves, and take over from each other.
class RangesTest {
  private static final Duration ROUND = Duration.ofSeconds(3);

  private final SettableClock clock = new SettableClock(Instant.parse("2030-01-01T00:00:00Z"));
  private final Registry registry = new MemoryRegistry();
  private final List<Ranges> running = new ArrayList<>();
  private final PinStore store =
      (PinStore)
          Proxy.newProxyInstance(
              PinStore.class.getClassLoader(),
              new Class<?>[] {PinStore.class},
              (_, method, _) ->
                  method.getName().equals("isShared") || method.getName().equals("isUpgraded"));

  private Ranges start(String name) {
    Ranges server = new Ranges(store, registry, clock);
    server.setName(name);
    server.step();
    running.add(server);
    return server;
  }

  private void rounds(int count) {
    for (int i = 0; i < count; i++) {
      clock.advance(ROUND);
      for (Ranges server : running) {
        server.step();
        assertTrue(share(Duty.HOUSEKEEPING) <= 1, "two running servers have the same range");
      }
    }
  }

  private double share(Duty duty) {
    return running.stream().mapToDouble(server -> share(server, duty)).sum();
  }

  private static double share(Ranges server, Duty duty) {
    return server.held(duty).stream().mapToDouble(KeyRange::share).sum();
  }

  private void assertDivided(Duty duty) {
    List<KeyRange> held =
        running.stream()
            .flatMap(server -> server.held(duty).stream())
            .sorted(Comparator.comparingLong(KeyRange::first))
            .toList();
    assertEquals(running.getFirst().all(), held);
  }

  @Test
  void step_serversJoinAndLeave_dividesAllKeysEvenly() {
    for (int count = 1; count <= 20; count++) {
      start("server" + count);
      rounds(3);
      assertEven();
    }
    while (running.size() > 1) {
      running.removeFirst().leave();
      rounds(3);
      assertEven();
    }
  }

  private void assertEven() {
    assertDivided(Duty.HOUSEKEEPING);
    running.forEach(server -> assertTrue(share(server, Duty.HOUSEKEEPING) <= 1.5 / running.size()));
  }

  @Test
  void step_serverStalls_movesItsRangesWithinThirtySecondsAndReturnsThem() {
    IntStream.range(0, 4).forEach(n -> start("server" + n));
    rounds(3);
    Ranges stalled = running.removeFirst();

    rounds(8);
    assertDivided(Duty.HOUSEKEEPING);
    assertEquals(List.of(), stalled.held(Duty.HOUSEKEEPING));

    running.add(stalled);
    rounds(3);
    assertEven();
  }

  @Test
  void step_afterAnOutageOfTheStore_movesNoRange() {
    IntStream.range(0, 3).forEach(n -> start("server" + n));
    rounds(3);
    List<List<KeyRange>> before =
        running.stream().map(server -> server.held(Duty.HOUSEKEEPING)).toList();

    clock.advance(Duration.ofHours(1));
    rounds(3);

    assertEquals(before, running.stream().map(server -> server.held(Duty.HOUSEKEEPING)).toList());
  }

  @Test
  void step_restartedServer_replacesItsProcessAtOnce() {
    start("only");
    running.clear();

    assertEquals(List.of(KeyRange.ALL), start("only").held(Duty.HOUSEKEEPING));
  }

  @Test
  void held_dutyThatSomeServersLack_isDividedAmongTheOthers() {
    IntStream.range(0, 4).forEach(n -> start("server" + n).offer(Duty.WEBHOOKS, n < 2));
    rounds(3);
    assertDivided(Duty.WEBHOOKS);

    running.getFirst().standBy(Duty.WEBHOOKS, true);
    rounds(3);
    assertEquals(1, share(running.get(1), Duty.WEBHOOKS));

    running.remove(1).leave();
    rounds(3);
    assertEquals(1, share(running.getFirst(), Duty.WEBHOOKS));
  }

  @Test
  void contains_anyNumberOfShares_givesEachKeyAndPartToOne() {
    for (int count : new int[] {1, 2, 3, 7, 8, Share.COUNT_MAX}) {
      List<Share> shares =
          IntStream.range(0, count).mapToObj(index -> new Share(index, count)).toList();
      for (KeyRange range : KeyRange.ALL.at(6)) {
        assertEquals(1, shares.stream().filter(share -> share.contains(range.last())).count());
        assertEquals(1, shares.stream().filter(share -> share.contains(range.index(), 64)).count());
      }
      assertEquals(shares.getLast(), Share.parse(count + "/" + count));
    }
  }
}
