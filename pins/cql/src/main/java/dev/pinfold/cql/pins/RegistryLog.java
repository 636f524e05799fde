package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.UpgradeMark;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RoutineWrites;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
/// The rows of the last two kinds expire. A period has 16 buckets by the key of the id, from 1 on.
/// Release 1.0.0 reads and writes only bucket 0.
///
/// Thread-safe.
final class RegistryLog {
  /// The retention of logged changes, which limits how long a backup can be interrupted.
  static final int KEPT_SECONDS = 3 * 24 * 3_600;

  static final String INSERT =
      "INSERT INTO registry (kind, bucket, id, json) VALUES (?, ?, ?, ?)"
          + " USING TIMESTAMP ? AND TTL ?";

  static final long PERIOD_MICROS = 10_000_000;
  private static final long ROUTINE_MICROS = 3_600_000_000L;
  private static final int PAGE = 100;
  static final int BUCKET_LEVEL = 4;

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

  /// The first number with which a record is created in its current [RecordLayout], if it is known.
  private volatile long switchNumber = Long.MAX_VALUE;

  private volatile boolean switched;

  RegistryLog(Cql cql, Writers writers, Numbers numbers, LongSupplier watermark) {
    this.cql = cql;
    this.writers = writers;
    this.numbers = numbers;
    this.watermark = watermark;
    this.insert = cql.prepare(INSERT);
    this.get = cql.prepare("SELECT json FROM registry WHERE kind = ? AND bucket = ? AND id = ?");
    this.range =
        cql.prepare(
            "SELECT id, json FROM registry WHERE kind = ? AND bucket IN ? AND id >= ? AND id < ?");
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

  /// Returns whether a change creates its record in the current layout.
  boolean isAfterSwitch(long number) {
    if (switchNumber == Long.MAX_VALUE) {
      Instant time = UpgradeMark.switchTime(cql);
      switchNumber = time == null ? Long.MAX_VALUE : ChronoUnit.MICROS.between(Instant.EPOCH, time);
    }
    return number >= switchNumber;
  }

  /// Returns whether every creation of a record in its former partition has ended.
  boolean hasSwitched() {
    if (!switched && writers.isUpgraded() && isAfterSwitch(writers.micros())) {
      switched = watermark.getAsLong() >= switchNumber;
    }
    return switched;
  }

  /// Waits for [#hasSwitched], after a number that [is after the switch][#isAfterSwitch].
  void awaitSwitch() {
    Scans.awaitSettled(() -> watermark.getAsLong() >= switchNumber);

    switched = true;
  }

  /// Returns whether a change belongs in the log. Of the [RoutineWrites] of a record, only the
  /// first in each hour does, so that an idle keyspace has nothing to archive.
  ///
  /// @param previous the number of the record's last change, or 0
  static boolean isLogged(Entry entry, long previous) {
    return EXPORTED.contains(entry.kind())
        && (!RoutineWrites.isActive()
            || entry.json() == null
            || entry.number() / ROUTINE_MICROS != previous / ROUTINE_MICROS);
  }

  /// Stores a change that is about to be decided.
  void announce(Entry entry, boolean logged) {
    if (writers.isLost()) {
      writers.checkLease();
    }
    long number = entry.number();
    List<BoundStatement> writes = new ArrayList<>();

    ByteBuffer value = ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    // Release 1.0.0 caches the lists of every kind.
    if (RecordLayout.of(entry.kind()).isCached() || !writers.isUpgraded()) {
      writes.add(insert.bind(LAST_CHANGE, bucket(entry.kind()), entry.kind(), value, number, 0));
    }
    if (logged) {
      ByteBuffer json = ByteBuffer.wrap(Objects.requireNonNullElse(entry.json(), new byte[0]));
      writes.add(
          insert.bind(partition(number), bucket(entry), id(entry), json, number, KEPT_SECONDS));
    }
    cql.write(writes);
    if (entry.json() == null && logged) {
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

  /// Marks a logged change as not applied. Its key stays in the log, because the attempt may have
  /// completed an earlier change whose outcome was unknown.
  void abort(Entry entry) {
    long number = entry.number();
    BoundStatement row =
        insert.bind(
            partition(number),
            bucket(entry),
            id(entry),
            ByteBuffer.allocate(0),
            number + 1,
            KEPT_SECONDS);
    cql.write(List.of(row.setToNull("json")));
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

  /// Visits a range's changes of exported kinds after one number and up to another. Those of one
  /// record are in order.
  ///
  /// @param aborted receives the aborted changes instead, without their values
  void forEach(
      KeyRange keys, long after, long last, Consumer<Entry> action, Consumer<Entry> aborted) {
    List<Short> buckets =
        keys.at(BUCKET_LEVEL).stream().map(bucket -> (short) (1 + bucket.index())).toList();
    for (long at = after - after % PERIOD_MICROS; at <= last; at += PERIOD_MICROS) {
      for (List<Short> some :
          after >= switchNumber ? List.of(buckets) : List.of(List.of((short) 0), buckets)) {
        for (Row row :
            cql.rows(
                range.bind(partition(at), some, hex(after + 1), hex(last + 1)).setPageSize(PAGE))) {
          String[] id = Objects.requireNonNull(row.getString("id")).split("/", 4);
          ByteBuffer value = row.getByteBuffer("json");
          byte[] json = value == null || !value.hasRemaining() ? null : ByteUtils.getArray(value);
          if (keys.contains(KeyRange.keyOf(id[3]))) {
            (value == null ? aborted : action)
                .accept(new Entry(HexFormat.fromHexDigitsToLong(id[0]), id[2], id[3], json));
          }
        }
      }
    }
  }

  private short bucket(Entry entry) {
    return (short)
        (isAfterSwitch(entry.number())
            ? 1 + KeyRange.of(KeyRange.keyOf(entry.id()), BUCKET_LEVEL).index()
            : 0);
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
