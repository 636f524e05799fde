package dev.pinfold.feeds.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.core.type.TypeReference;
import dev.pinfold.feeds.carrier.StatusLease;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class StatusLeaseTest {
  private final AtomicReference<byte[]> stored = new AtomicReference<>();
  private final StatusLease<String> first = lease();
  private final StatusLease<String> second = lease();
  private long seconds;

  private StatusLease<String> lease() {
    return new StatusLease<>(
        stored::get,
        change -> stored.updateAndGet(change::apply),
        RecordTable.of(RecordKind.FEED_LEASES, new TypeReference<StatusLease.Stored<String>>() {}),
        new StatusLease.Timing(
            Duration.ofSeconds(30), () -> Duration.ofSeconds(seconds).toNanos()));
  }

  @Test
  void claim_holderRenews_returnsItsStatus() {
    for (; seconds < 100; seconds += 10) {
      assertNull(first.claim("first"));
      assertEquals("first", second.claim("second"));
    }
  }

  @Test
  void claim_holderStops_succeedsAfterTheDuration() {
    assertNull(first.claim("first"));
    for (; seconds < 30; seconds++) {
      assertEquals("first", second.claim("second"));
    }
    assertNull(second.claim("second"));
    assertEquals("second", first.claim("first"));
  }

  @Test
  void claim_afterRelease_succeedsImmediately() {
    assertNull(first.claim("first"));
    first.release();
    assertNull(second.claim("second"));
  }

  @Test
  void release_afterPreemption_keepsTheNewHolder() {
    assertNull(first.claim("first"));
    second.preempt();
    assertNull(second.claim("second"));
    first.release();
    assertEquals("second", lease().claim("third"));
  }
}
