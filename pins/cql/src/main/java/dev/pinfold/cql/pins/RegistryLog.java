package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.pins.records.RecordKind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Numbers the changes of registry records, and stores each one before it is decided. The numbers
/// are those of pin changes, so one low watermark covers both.
///
/// The rows are in partitions of the table `registry` that no conditional statement touches:
///
/// ```
/// kind           id                      json
/// $last-change   KIND                    the greatest number of a change of that kind
/// $log/PERIOD    NUMBER/WRITER/KIND/ID   the new record; empty for a removal; null if aborted
/// $removal/KIND  ID                      the greatest number of a removal of that record
/// ```
///
/// The rows of the last two kinds expire.
///
/// Thread-safe.
final class RegistryLog {
  /// The retention of logged changes, which limits how long a backup can be interrupted.
  static final int KEPT_SECONDS = 3 * 24 * 3_600;

  static final String INSERT =
      "INSERT INTO registry (kind, bucket, id, json) VALUES (?, ?, ?, ?)"
          + " USING TIMESTAMP ? AND TTL ?";

  static final long PERIOD_MICROS = 10_000_000;
  private static final int PAGE = 100;
  private static final String LAST_CHANGE = "$last-change";
  private static final String REMOVAL = "$removal/";
  private static final Set<String> EXPORTED =
      Stream.of(RecordKind.values())
          .filter(RecordKind::isExported)
          .map(RecordKind::storedName)
          .collect(Collectors.toUnmodifiableSet());

  /// A change of a record.
  ///
  /// @param json the new record, or null if it is removed
  record Entry(long number, String kind, String id, byte @Nullable [] json) {}

  private final Cql cql;
  private final Writers writers;
  private final Numbers numbers;
  private final LongSupplier watermark;
  private final PreparedStatement insert;
  private final PreparedStatement get;
  private final PreparedStatement range;

  RegistryLog(Cql cql, Writers writers, Numbers numbers, LongSupplier watermark) {
    this.cql = cql;
    this.writers = writers;
    this.numbers = numbers;
    this.watermark = watermark;
    this.insert = cql.prepare(INSERT);
    this.get = cql.prepare("SELECT json FROM registry WHERE kind = ? AND bucket = ? AND id = ?");
    this.range =
        cql.prepare(
            "SELECT id, json FROM registry WHERE kind = ? AND bucket = ? AND id >= ? AND id < ?");
  }

  /// Reserves a number, which holds the low watermark back until it is [settled][#settle].
  ///
  /// @param previous the number of the record's last change, or 0
  long reserve(long previous) {
    return numbers.reserve(1, previous + 1);
  }

  void settle(long number) {
    numbers.settle(number);
  }

  /// Stores a change that is about to be decided.
  void announce(Entry entry) {
    if (writers.isLost()) {
      writers.checkLease();
    }
    long number = entry.number();
    List<BoundStatement> writes = new ArrayList<>();

    ByteBuffer value = ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    writes.add(insert.bind(LAST_CHANGE, bucket(entry.kind()), entry.kind(), value, number, 0));
    if (EXPORTED.contains(entry.kind())) {
      ByteBuffer json = ByteBuffer.wrap(Objects.requireNonNullElse(entry.json(), new byte[0]));
      writes.add(insert.bind(partition(number), (short) 0, id(entry), json, number, KEPT_SECONDS));
    }
    cql.write(writes);
    if (entry.json() == null && EXPORTED.contains(entry.kind())) {
      // This row promises a log entry, so it is written second.
      cql.write(
          List.of(
              insert.bind(
                  REMOVAL + entry.kind(),
                  bucket(entry.id()),
                  entry.id(),
                  value,
                  number,
                  KEPT_SECONDS)));
    }
    // Without the lease, the low watermark may have passed the number.
    writers.awaitLease();
  }

  /// Marks an announced change as not applied. Its key stays in the log, because the attempt may
  /// have completed an earlier change whose outcome was unknown.
  void abort(Entry entry) {
    if (EXPORTED.contains(entry.kind())) {
      long number = entry.number();
      BoundStatement row =
          insert.bind(
              partition(number),
              (short) 0,
              id(entry),
              ByteBuffer.allocate(0),
              number + 1,
              KEPT_SECONDS);
      cql.write(List.of(row.setToNull("json")));
    }
  }

  /// Returns the greatest number that was announced for a kind, or 0.
  long lastChange(String kind) {
    return number(LAST_CHANGE, kind);
  }

  /// Returns the greatest number of a logged removal of a record, or 0.
  long lastRemoval(String kind, String id) {
    return number(REMOVAL + kind, id);
  }

  private long number(String kind, String id) {
    Row row = cql.one(get.bind(kind, bucket(id), id));
    return row == null ? 0 : Objects.requireNonNull(row.getByteBuffer("json")).getLong();
  }

  /// Returns whether all changes up to a number have ended, so that later ones get greater numbers.
  boolean isSettled(long number) {
    return number < watermark.getAsLong();
  }

  /// Visits the changes of exported kinds after one number and up to another, in order.
  ///
  /// @param aborted receives the aborted changes instead, without their values
  void forEach(long after, long last, Consumer<Entry> action, Consumer<Entry> aborted) {
    for (long at = after - after % PERIOD_MICROS; at <= last; at += PERIOD_MICROS) {
      BoundStatement read = range.bind(partition(at), (short) 0, hex(after + 1), hex(last + 1));
      for (Row row : cql.rows(read.setPageSize(PAGE))) {
        String[] id = Objects.requireNonNull(row.getString("id")).split("/", 4);
        ByteBuffer value = row.getByteBuffer("json");
        byte[] json = value == null || !value.hasRemaining() ? null : ByteUtils.getArray(value);
        (value == null ? aborted : action)
            .accept(new Entry(HexFormat.fromHexDigitsToLong(id[0]), id[2], id[3], json));
      }
    }
  }

  private static short bucket(String id) {
    return (short) id.hashCode();
  }

  private static String partition(long number) {
    return "$log/" + number / PERIOD_MICROS;
  }

  private String id(Entry entry) {
    return hex(entry.number()) + "/" + writers.number() + "/" + entry.kind() + "/" + entry.id();
  }

  private static String hex(long number) {
    return HexFormat.of().toHexDigits(number);
  }
}
