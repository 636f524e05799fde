package dev.pinfold.pins.background;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.pins.HandClock;
import dev.pinfold.pins.PinStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class CountPollsTest {
  private static final Duration POLL = Duration.ofSeconds(3);

  private final HandClock clock = new HandClock(Instant.parse("2026-03-01T12:00:00Z"));
  private long lastChange;

  private CountPolls polls(Duration idlePoll) {
    PinStore store =
        (PinStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PinStore.class},
                (_, method, _) -> method.getName().equals("changeMark") ? lastChange : idlePoll);
    return new CountPolls(store, clock, 10);
  }

  @Test
  void take_remoteStore_isTrueOncePerChangeOrMaximumAge() {
    CountPolls polls = polls(POLL);
    assertTrue(polls.take());
    assertFalse(polls.take());

    lastChange++;
    assertTrue(polls.take());
    clock.advance(POLL.multipliedBy(9));
    assertFalse(polls.take());
    clock.advance(POLL);
    assertTrue(polls.take());
    assertFalse(polls.take());
  }

  @Test
  void take_localStore_isAlwaysTrue() {
    CountPolls polls = polls(Duration.ZERO);
    assertTrue(polls.take());
    assertTrue(polls.take());
  }
}
