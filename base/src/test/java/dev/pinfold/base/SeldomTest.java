package dev.pinfold.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SeldomTest {

  @Test
  void oneOfManyIsSaidWithTheirNumber() {
    AtomicLong nanos = new AtomicLong();
    Seldom seldom = new Seldom(nanos::get);
    List<String> said = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      seldom.say("a", more -> said.add("a" + more));
      seldom.say("b", more -> said.add("b" + more));
    }
    assertEquals(List.of("a", "b"), said);
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    seldom.say("a", more -> said.add("a" + more));
    assertEquals("a (and 499 similar messages were suppressed)", said.getLast());
    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
    seldom.say("a", more -> said.add("a" + more));
    assertEquals("a", said.getLast());
  }
}
