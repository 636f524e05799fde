package dev.pinfold.cql.crash;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.base.Problem;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.GuardedCql;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The writes of these tests are appended but never executed, as if a crash had lost them.
@Tag("cassandra")
@Tag("scylladb")
class WriteJournalTest {
  private final Cql cql = SharedKeyspace.cql();
  private Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
  private final WriteJournal one = new WriteJournal(cql, () -> now);
  private final WriteJournal other = new WriteJournal(cql, () -> now);

  @BeforeEach
  @AfterEach
  void clear() {
    Emptying.empty(cql, "registry");
  }

  private BoundStatement write(int number, byte[] value) {
    return cql.prepare("INSERT INTO registry (kind, bucket, id, json) VALUES ('test', 0, ?, ?)")
        .bind("%04d".formatted(number), ByteBuffer.wrap(value));
  }

  private List<BoundStatement> write(int number) {
    return List.of(write(number, new byte[0]));
  }

  private List<Row> rows(String kind) {
    String read = "SELECT id, json FROM registry WHERE kind = ? AND bucket = 0";
    return cql.all(List.of(cql.prepare(read).bind(kind))).getFirst();
  }

  private List<Integer> written() {
    return rows("test").stream().map(row -> Integer.valueOf(row.getString("id"))).toList();
  }

  private LocalNodes.Starts restart() {
    now = now.plusSeconds(1);
    return new LocalNodes.Starts(List.of(now), 0, 1);
  }

  @Test
  void replay_entriesOfTwoServers_repeatsEachWriteOncePerRestart() {
    for (int number = 0; number < 80; number++) {
      (number % 8 == 0 ? other : one).append(write(number), null);
    }
    LocalNodes.Starts starts = restart();

    assertEquals(80, other.replay(starts));
    assertEquals(IntStream.range(0, 80).boxed().toList(), written());
    assertEquals(0, one.replay(starts));
    assertEquals(80, one.replay(restart()), "a second crash can lose the replayed writes");
  }

  @Test
  void append_writesLargerThanAnEntry_keepsAllBytes() {
    byte[] value = new byte[300_000];
    new Random(1).nextBytes(value);
    one.append(IntStream.range(0, 3).mapToObj(number -> write(number, value)).toList(), null);

    assertEquals(3, other.replay(restart()));
    assertEquals(List.of(0, 1, 2), written());
    rows("test").forEach(row -> assertArrayEquals(value, ByteUtils.getArray(row.getByteBuffer(1))));
  }

  @Test
  void append_busyCluster_waitsLongerInTheLastAttempt() {
    Cql busy =
        new GuardedCql(cql) {
          @Override
          protected void pass() {}

          @Override
          public void close() {}

          @Override
          public void write(List<? extends Statement<?>> statements) {
            cql.write(statements);
          }

          @Override
          public Decision decide(Statement<?> statement) {
            return cql.decide(statement);
          }

          @Override
          public CompletionStage<Decision> decideAsync(Statement<?> statement) {
            Problem late = Problem.of(Problem.Kind.UNAVAILABLE, "store_timeout", "too slow");
            return statement.getTimeout().toSeconds() < 5
                ? CompletableFuture.completedStage(new Decision.Unknown(late))
                : cql.decideAsync(statement);
          }
        };
    new WriteJournal(busy, () -> now).append(write(1), null);
    assertEquals(1, other.replay(restart()));
  }

  @Test
  void replay_writeWithoutTimestamp_keepsALaterValue() {
    now = now.minusSeconds(5);
    one.append(write(1), null);
    now = now.plusSeconds(5);
    cql.write(List.of(write(1, new byte[] {7})));

    assertEquals(1, one.replay(restart()));
    assertArrayEquals(new byte[] {7}, ByteUtils.getArray(rows("test").getFirst().getByteBuffer(1)));
  }

  @Test
  void append_forMinutes_keepsOnlyTheLastMinute() {
    for (int number = 0; number < 30; number++) {
      now = now.plusSeconds(6);
      one.append(write(number), null);
    }
    one.replay(restart());

    assertEquals(4, rows("$journal").size());
    assertEquals(IntStream.range(22, 30).boxed().toList(), written());
  }

  @Test
  void append_duringALongOutage_keepsTheEntriesFromBeforeIt() {
    one.append(write(0), null);
    Instant outage = now.plusSeconds(1);
    for (int number = 1; number <= 20; number++) {
      now = now.plusSeconds(11);
      one.append(write(number), outage);
    }
    one.replay(restart());

    assertEquals(List.of(0, 17, 18, 19, 20), written());
  }

  @Test
  void hasRestartedSince_threeReplicas_needsTwoNodesOfWhichOneIsBack() {
    Instant before = now.minusSeconds(1);
    Instant after = now.plusSeconds(1);

    assertFalse(new LocalNodes.Starts(List.of(before, before, after), 0, 2).hasRestartedSince(now));
    assertFalse(new LocalNodes.Starts(List.of(before), 2, 2).hasRestartedSince(now));
    assertTrue(new LocalNodes.Starts(List.of(before, after), 1, 2).hasRestartedSince(now));
    assertTrue(new LocalNodes.Starts(List.of(before, after, after), 0, 2).hasRestartedSince(now));
  }
}
