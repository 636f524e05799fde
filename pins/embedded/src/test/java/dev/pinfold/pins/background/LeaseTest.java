package dev.pinfold.pins.background;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.pinfold.documents.Database;
import dev.pinfold.pins.HandClock;
import dev.pinfold.pins.background.Lease.Claim;
import dev.pinfold.pins.documents.DocumentRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseTest {

  private static final Duration TERM = Duration.ofSeconds(30);

  private final HandClock clock = new HandClock(Instant.parse("2026-03-01T12:00:00Z"));
  private Database database;
  private Lease<Lease.Plain> holder;
  private Lease<Lease.Plain> other;

  @BeforeEach
  void open(@TempDir Path directory) {
    database = Database.open(directory);
    holder = lease();
    other = lease();
    assertEquals(Claim.ACQUIRED, holder.claim());
    assertEquals(Claim.DENIED, other.claim());
  }

  @AfterEach
  void close() {
    database.close();
  }

  private Lease<Lease.Plain> lease() {
    return Lease.of(new DocumentRegistry(database), "task", clock, TERM);
  }

  @ParameterizedTest
  @ValueSource(ints = {-24, 0, 24})
  void claim_holderRenewsWhileTheClockJumps_isDeniedToOthers(int hours) {
    for (int i = 0; i < 10; i++) {
      clock.jump(Duration.ofHours(hours));
      clock.advance(TERM.dividedBy(3));
      assertEquals(Claim.DENIED, other.claim());
      assertEquals(Claim.KEPT, holder.claim());
    }
  }

  @Test
  void claim_holderStalls_succeedsAfterATerm() {
    clock.advance(TERM.minusMillis(1));
    assertEquals(Claim.DENIED, other.claim());
    clock.advance(Duration.ofMillis(1));
    assertEquals(Claim.ACQUIRED, other.claim());

    holder.publish();
    holder.release();
    assertEquals(Claim.DENIED, holder.claim());
    assertEquals(Claim.KEPT, other.claim());
  }

  @Test
  void claim_afterAnotherHolder_reportsTheInterruption() {
    holder.release();
    assertEquals(Claim.ACQUIRED, other.claim());
    other.release();
    assertEquals(Claim.ACQUIRED, holder.claim());
  }

  @Test
  void preempt_recordHasChangedSinceTheStart_waits() {
    Lease<Lease.Plain> started = lease().preempt();
    started.observe();
    clock.advance(TERM.dividedBy(3));
    holder.claim();

    assertEquals(Claim.DENIED, started.claim());
    assertEquals(Claim.ACQUIRED, lease().preempt().claim());
  }
}
