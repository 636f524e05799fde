package dev.pinfold.feeds.caches;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import dev.pinfold.feeds.Remote;
import dev.pinfold.pins.ReadCache;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PurgerTest {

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
    try (Purger purger = new Purger(new Remote(url, null, "key", null))) {
      purger.behind(ReadCache.NONE, subjects -> subjects).changed(List.of("pin"));
      assertEquals("POST pin key null", purges.take());
      assertEquals("POST " + Purger.ALL + " key null", purges.take());
      assertEquals(1, purger.failures());
    } finally {
      cache.stop(0);
    }
  }
}
