package dev.pinfold.feeds.carrier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.analytics.WarehouseSink;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetryingSynchronizerTest {
  @Test
  void step_warehouseFailsForADay_backsOffToTheHeartbeat(@TempDir Path scratch) {
    Sink sink =
        new WarehouseSink(
            () -> {
              throw new IOException("access denied");
            },
            "pins",
            Row.Kind.PINS,
            scratch);
    Duration day = Duration.ofDays(1);
    FeedPlan plan = new FeedPlan("test", "a sink", sink.pace(), day, day, false);
    List<Exception> failures = new ArrayList<>();
    RetryingSynchronizer retrying =
        new RetryingSynchronizer(plan, sink, null, sink::open, failures::add);
    long delay = 0;
    for (long elapsed = 0; elapsed < day.toNanos(); elapsed += delay) {
      retrying.hurry();
      delay = retrying.step(FeedCommands.NONE);
    }
    assertEquals(sink.pace().heartbeat(), Duration.ofNanos(delay));
    assertTrue(failures.size() < 160, failures.size() + " attempts");
  }
}
