package dev.pinfold.cql.crash;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.protocol.internal.util.Bytes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decided;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.Mutations;
import dev.pinfold.cql.session.RowCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Stores copies of recent plain writes with conditional writes, which ScyllaDB always syncs.
///
/// All servers share a pool of segments. A server claims one, appends entries to it for ten
/// seconds, and claims another. A segment is reused once the database has synced its writes.
///
/// ```
/// kind              bucket  id       json
/// $journal          0       SEGMENT  start:8 replayed:8
/// $journal/SEGMENT  INDEX   (empty)  start:8 time:8 length:4 statements rows
/// ```
///
/// Times are milliseconds. The statements are UTF-8 texts separated by semicolons, and [RowCodec]
/// encodes the rows. Used by one thread at a time.
final class WriteJournal {
  private static final Duration SEGMENT_TIME = Duration.ofSeconds(10);

  /// Covers ScyllaDB's sync period of ten seconds, and the time to notice an unresponsive node.
  private static final Duration KEPT = Duration.ofSeconds(30);

  /// The `gc_grace_seconds` of pins. A later replay of a bulk load could restore a removed pin.
  private static final int TTL_SECONDS = 10 * 24 * 3_600;

  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);
  private static final int ATTEMPTS = 5;

  /// The earlier attempts avoid a stalled node, and the last one waits for a busy cluster. Together
  /// they end within [#KEPT], before the segment can be reused.
  private static final Duration LAST_ATTEMPT_TIMEOUT = Duration.ofSeconds(14);

  private static final int CLAIMS_MAX = 32;
  private static final int ENTRY_BYTES = 256 << 10;
  private static final int ENTRIES_MAX = 30_000;
  private static final int READ_AHEAD = 32;

  private static final String HEADS = "$journal";
  private static final String READ = "SELECT id, json FROM registry WHERE kind = ? AND bucket = ?";
  private static final String WRITE =
      "UPDATE registry USING TTL "
          + TTL_SECONDS
          + " SET json = ? WHERE kind = ? AND bucket = ? AND id = ? IF ";

  /// @param replayed the time up to which no write of the segment is lost
  private record Segment(int number, Instant start, Instant replayed) {
    static Segment of(Row head) {
      ByteBuffer times = Objects.requireNonNull(head.getByteBuffer("json"));
      return new Segment(
          Integer.parseInt(Objects.requireNonNull(head.getString("id"))),
          Instant.ofEpochMilli(times.getLong()),
          Instant.ofEpochMilli(times.getLong()));
    }

    ByteBuffer head() {
      return ByteBuffer.allocate(2 * Long.BYTES)
          .putLong(start.toEpochMilli())
          .putLong(replayed.toEpochMilli())
          .flip();
    }

    String kind() {
      return HEADS + "/" + number;
    }
  }

  private final Cql cql;
  private final InstantSource clock;
  private @Nullable Segment current;
  private int entries;

  WriteJournal(Cql cql, InstantSource clock) {
    this.cql = cql;
    this.clock = clock;
  }

  /// Stores writes durably.
  ///
  /// @param outage the start of an outage, whose earlier segments must not be reused; or null
  void append(List<BoundStatement> writes, @Nullable Instant outage) {
    Segment segment = current;
    Instant now = clock.instant();
    if (segment == null || entries > ENTRIES_MAX || now.isAfter(segment.start.plus(SEGMENT_TIME))) {
      segment = claim(now, outage);
      entries = 0;
    }
    // A failure can leave a gap, at which a replay stops.
    current = null;
    List<Statement<?>> inserts = new ArrayList<>();
    for (List<BoundStatement> part : split(writes)) {
      // The condition is always true.
      inserts.add(
          cql.prepare(WRITE + "marks = NULL")
              .bind(encode(segment, now, part), segment.kind(), (short) entries++, ""));
    }
    for (int attempt = 1; !inserts.isEmpty(); attempt++) {
      inserts = unconfirmed(inserts, attempt == ATTEMPTS);
    }
    current = segment;
  }

  private List<Statement<?>> unconfirmed(List<Statement<?>> inserts, boolean isLastAttempt) {
    Duration timeout = isLastAttempt ? LAST_ATTEMPT_TIMEOUT : ATTEMPT_TIMEOUT;
    List<Decided> results =
        Decided.all(
            cql, inserts.stream().<Statement<?>>map(each -> each.setTimeout(timeout)).toList());
    List<Statement<?>> left = new ArrayList<>();
    for (int i = 0; i < inserts.size(); i++) {
      if (results.get(i).orThrow() instanceof Decision.Unknown unknown) {
        if (isLastAttempt) {
          throw new ProblemException(unknown.problem());
        }
        left.add(inserts.get(i));
      }
    }
    return left;
  }

  private static List<List<BoundStatement>> split(List<BoundStatement> writes) {
    List<List<BoundStatement>> parts = new ArrayList<>();
    long bytes = ENTRY_BYTES;
    for (BoundStatement write : writes) {
      if (bytes >= ENTRY_BYTES) {
        parts.add(new ArrayList<>());
        bytes = 0;
      }
      parts.getLast().add(write);
      for (ByteBuffer value : write.getValues()) {
        bytes += value == null ? 1 : 1 + value.remaining();
      }
    }
    return parts;
  }

  private ByteBuffer encode(Segment segment, Instant now, List<BoundStatement> writes) {
    RowCodec codec = new RowCodec(cql, List.of());
    byte[] rows = codec.encode(writes);
    byte[] statements = String.join(";", codec.statements()).getBytes(UTF_8);
    return ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES + statements.length + rows.length)
        .putLong(segment.start.toEpochMilli())
        .putLong(now.toEpochMilli())
        .putInt(statements.length)
        .put(statements)
        .put(rows)
        .flip();
  }

  private Segment claim(Instant now, @Nullable Instant outage) {
    for (int attempt = 0; attempt < CLAIMS_MAX; attempt++) {
      List<Segment> all = segments();
      List<Segment> free =
          all.stream()
              .filter(segment -> segment.replayed.plus(SEGMENT_TIME).plus(KEPT).isBefore(now))
              .filter(segment -> outage == null || segment.start.isAfter(outage))
              .toList();
      Segment old =
          free.isEmpty() ? null : free.get(ThreadLocalRandom.current().nextInt(free.size()));
      Segment claimed = new Segment(old == null ? unusedNumber(all) : old.number, now, now);
      if (replace(old, claimed) instanceof Decision.Applied) {
        return claimed;
      }
    }
    throw CrashSafeCql.unavailable("no journal segment could be claimed");
  }

  private static int unusedNumber(List<Segment> all) {
    Set<Integer> used = all.stream().map(Segment::number).collect(Collectors.toSet());
    return IntStream.rangeClosed(0, all.size()).filter(n -> !used.contains(n)).min().orElseThrow();
  }

  private List<Segment> segments() {
    return cql.all(List.of(cql.prepare(READ).bind(HEADS, (short) 0))).getFirst().stream()
        .map(Segment::of)
        .toList();
  }

  private Decision replace(@Nullable Segment old, Segment segment) {
    return cql.decide(
        cql.prepare(WRITE + "json = ?")
            .bind(segment.head(), HEADS, (short) 0, Integer.toString(segment.number))
            .setByteBuffer(4, old == null ? null : old.head())
            .setTimeout(ATTEMPT_TIMEOUT));
  }

  /// Repeats the writes of all servers that a restart of the nodes may have lost. Servers that
  /// replay at the same time share the segments by choosing them at random.
  ///
  /// @return the number of repeated writes
  long replay(LocalNodes.Starts starts) {
    long writes = 0;
    while (true) {
      List<Segment> due =
          segments().stream().filter(one -> starts.hasRestartedSince(one.replayed)).toList();
      if (due.isEmpty()) {
        return writes;
      }
      Segment segment = due.get(ThreadLocalRandom.current().nextInt(due.size()));
      writes += replay(segment);
      Instant now = starts.afterAll(clock.instant());
      // If this is refused, another server has replayed or reused the segment.
      boolean _ = replace(segment, new Segment(segment.number, segment.start, now)).orThrow();
    }
  }

  private long replay(Segment segment) {
    long writes = 0;
    for (int first = 0; ; first += READ_AHEAD) {
      List<BoundStatement> reads =
          IntStream.range(first, first + READ_AHEAD)
              .mapToObj(index -> cql.prepare(READ).bind(segment.kind(), (short) index))
              .toList();
      for (List<Row> rows : cql.all(reads)) {
        ByteBuffer entry = rows.isEmpty() ? null : rows.getFirst().getByteBuffer("json");
        if (entry == null || entry.getLong() != segment.start.toEpochMilli()) {
          return writes;
        }
        writes += replay(entry);
      }
    }
  }

  private int replay(ByteBuffer entry) {
    long micros = entry.getLong() * 1_000;
    byte[] statements = new byte[entry.getInt()];
    entry.get(statements);
    List<BoundStatement> writes =
        new RowCodec(cql, List.of(new String(statements, UTF_8).split(";", -1)))
            .decode(Bytes.getArray(entry));
    // A write without a timestamp of its own must not replace a later one.
    cql.write(
        Mutations.packed(cql, writes).stream()
            .map(each -> each.setQueryTimestamp(micros))
            .toList());
    return writes.size();
  }
}
