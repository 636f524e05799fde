package dev.pinfold.feeds.caches;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.feeds.Remote;
import dev.pinfold.pins.ReadCache;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PurgerTest {

  @ParameterizedTest
  @ValueSource(ints = {100, 100_000})
  void theRateLimitHoldsAndLosesNoChange(int perHour) {
    AtomicLong nanos = new AtomicLong();
    PurgeQueue queue = new PurgeQueue(Purger.ALL, perHour, nanos::get);
    queue.add(List.of("first"));
    assertEquals(List.of("first"), queue.take());
    int purged = 1;
    Set<String> stale = new HashSet<>();
    for (int step = 0; step < 5 * 3_600; step++) {
      List<String> keys =
          IntStream.range(20 * step, 20 * step + 20).mapToObj(String::valueOf).toList();
      queue.add(keys);
      stale.addAll(keys);
      nanos.addAndGet(200_000_000);
      List<String> taken = queue.take();
      purged += taken.size();
      if (taken.contains(Purger.ALL)) {
        stale = new HashSet<>();
      }
      taken.forEach(stale::remove);
      assertTrue(taken.isEmpty() ? perHour == 100 : stale.isEmpty(), "step " + step);
    }
    assertTrue(purged <= perHour && purged > 0.9 * perHour, purged + " keys");
  }

  @Test
  @Timeout(60)
  void aFailedPurgeIsFollowedByAPurgeOfEverything() throws IOException, InterruptedException {
    BlockingQueue<String> purges = new LinkedBlockingQueue<>();
    AtomicInteger status = new AtomicInteger(503);
    HttpServer cache =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    cache.createContext(
        "/purge",
        exchange -> {
          try (exchange) {
            Headers headers = exchange.getRequestHeaders();
            purges.add(
                String.join(
                    " ",
                    exchange.getRequestMethod(),
                    headers.getFirst("Surrogate-Key"),
                    headers.getFirst("Fastly-Key"),
                    headers.getFirst("Authorization")));
            exchange.sendResponseHeaders(status.getAndSet(200), -1);
          }
        });
    cache.start();
    URI url = URI.create("http://127.0.0.1:" + cache.getAddress().getPort() + "/purge");
    AtomicReference<String> key = new AtomicReference<>("key");
    try (Purger purger = new Purger(() -> new Remote(url, null, key.get(), null), 0)) {
      purger.behind(ReadCache.NONE, subjects -> subjects).changed(List.of("pin"));
      assertEquals("POST pin key null", purges.take());
      assertEquals("POST " + Purger.ALL + " key null", purges.take());
      assertEquals(1, purger.failures());
      key.set("rotated");
      purger.behind(ReadCache.NONE, subjects -> subjects).changed(List.of("pin"));
      assertEquals("POST pin rotated null", purges.take());
    } finally {
      cache.stop(0);
    }
  }
}
