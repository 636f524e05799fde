package dev.pinfold.cql.pins.changes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.cql.Emptying;
import dev.pinfold.cql.SharedKeyspace;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.pins.writers.Watermark;
import dev.pinfold.cql.pins.writers.WriterTable;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Mutations;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore.PinChange;
import dev.pinfold.pins.testkit.Samples;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests how much of a long segment the reader requests from the database.
@Tag("cassandra")
@Tag("scylladb")
@Tag("contracts")
class FeedReaderTest {
  private static final int CHANGES = 1_000;

  private final Cql shared = SharedKeyspace.cql();
  private long first;
  private int rowsRequested;

  @BeforeEach
  void clear() {
    Emptying.empty(shared);
  }

  /// Writes one segment, and returns a reader that counts the rows which match its statements.
  private FeedReader segment(IntPredicate aborted) {
    long now = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    ChangeLog log =
        new ChangeLog(shared, new Numbers(() -> now, now), Slots.open(shared), 0, () -> 1);
    ChangeLog.Reserved reserved = log.reserve(CHANGES, now);
    first = reserved.first();
    List<Statement<?>> writes = new ArrayList<>();
    for (int i = 0; i < CHANGES; i++) {
      ChangeLog.Intent intent =
          new ChangeLog.Intent(
              first + i,
              Samples.v1(i),
              false,
              Instant.EPOCH,
              new FeedPayload(List.of(), "", 0),
              IntStream::empty);
      writes.addAll(
          aborted.test(i)
              ? log.voids(reserved.segment(), intent)
              : log.write(reserved.segment(), intent));
    }

    shared.write(Mutations.joined(writes));
    Cql counting =
        (Cql)
            Proxy.newProxyInstance(
                Cql.class.getClassLoader(),
                new Class<?>[] {Cql.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("rows")) {
                    count(arguments[0]);
                  } else if (method.getName().equals("all")) {
                    ((List<?>) arguments[0]).forEach(this::count);
                  }
                  return method.invoke(shared, arguments);
                });
    return new FeedReader(
        counting,
        () -> new Watermark(first + CHANGES, first + CHANGES - 1),
        () -> WriterTable.WRITERS_MAX,
        now);
  }

  private void count(Object statement) {
    shared.rows((BoundStatement) statement).forEach(_ -> rowsRequested++);
  }

  private List<Long> offsets(FeedReader reader, int max) {
    return reader.changes(KeyRange.ALL, first - 1, max).changes().stream()
        .map(PinChange::number)
        .map(number -> number - first)
        .toList();
  }

  @Test
  void last_longSegment_requestsFewRows() {
    FeedReader reader = segment(_ -> false);

    assertEquals(first + CHANGES - 1, reader.last());
    assertTrue(rowsRequested < CHANGES / 10, rowsRequested + " rows");
  }

  @Test
  void changes_shortPageOfALongSegment_requestsFewRows() {
    FeedReader reader = segment(_ -> false);

    assertEquals(List.of(0L, 1L, 2L), offsets(reader, 3));
    assertTrue(rowsRequested < CHANGES / 10, rowsRequested + " rows");
  }

  @Test
  void reads_longRunsOfAbortedChanges_findTheAppliedOnes() {
    FeedReader reader = segment(i -> i != 300 && i != 600);

    assertEquals(first + 600, reader.last());
    assertEquals(List.of(300L), offsets(reader, 1));
    assertEquals(List.of(300L, 600L), offsets(reader, 3));
  }
}
