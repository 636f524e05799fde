package dev.pinfold.cql.pins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import dev.pinfold.cql.pins.counts.CountSubject;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.RetryPolicy;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.usage.UsageChange;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The retention deletes only the counters of days that are both closed and old enough.
@Tag("cassandra")
@Tag("scylladb")
class UsageRetentionTest {
  private static final LocalDate FIRST = LocalDate.parse("2020-01-01");

  private final Cluster cluster = Cluster.one();

  @Test
  void forget_withAndWithoutRetention_deletesOnlyOldClosedDays() {
    cluster.clear();
    Clock clock = Clock.fixed(Instant.parse("2020-01-05T12:00:00Z"), ZoneOffset.UTC);
    try (CqlPinStore store = cluster.open(RetryPolicy.DEFAULT, clock)) {
      int owner = new Owners(store.registry(), clock, new SecureRandom()).ensure("alice").number();
      RecordKind.SERVER.put(
          store.registry(),
          "usage-ledger",
          "{\"since\": \"2020-01-01\", \"first_open\": \"2020-01-05\"}".getBytes(UTF_8));
      for (int day = 0; day < 5; day++) {
        store.usage().install(owner, FIRST.plusDays(day), new UsageChange(1, 0, 0, 0, 0));
      }
      store.usage().forget(FIRST.plusDays(3));
      assertEquals(List.of(0, 1, 2, 3, 4), storedDays(owner));
      store.keepDailyUsage(Duration.ofDays(2));
      store.usage().forget(FIRST);
      assertEquals(List.of(1, 2, 3, 4), storedDays(owner));
      store.usage().forget(FIRST.plusDays(3));
      assertEquals(List.of(2, 3, 4), storedDays(owner));
    }
  }

  private List<Integer> storedDays(int owner) {
    Cql cql = cluster.shared();
    PreparedStatement read = cql.prepare("SELECT writer FROM pin_counts WHERE subject = ?");
    return IntStream.range(0, 5)
        .filter(day ->
            cql.one(read.bind(CountSubject.usage(owner, FIRST.plusDays(day)).name())) != null)
        .boxed()
        .toList();
  }
}
