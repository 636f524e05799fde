package dev.pinfold.cql.pins.writers;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.Mutations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Accesses the tables `writers` and `writer_horizons`. Ids are assigned from 0 upwards and their
/// rows are never deleted, so a scan can stop at the first bucket that is not full.
public final class WriterTable {

  /// The number of writer ids.
  public static final int WRITERS_MAX = 1024;

  private static final int BUCKET = 64;

  /// Added to an id for the row of `writer_horizons` that has its [Watermark#newest].
  private static final int NEWEST = WRITERS_MAX;

  /// Time-out for one database node before the next is asked: less than half of the time for a
  /// renewal.
  private static final Duration ANSWER = Duration.ofSeconds(2);

  private static final String READ =
      "SELECT " + WriterRow.COLUMNS + " FROM writers WHERE bucket = ?";
  private static final String READ_ONE = READ + " AND writer = ?";
  private static final String INSERT =
      "INSERT INTO writers (bucket, writer, incarnation, lease, horizon, stamps, node)"
          + " VALUES (:bucket, :writer, :incarnation, :lease, :horizon, :stamps, :node)"
          + " IF NOT EXISTS";
  private static final String UPDATE =
      "UPDATE writers SET incarnation = :incarnation, lease = :lease, horizon = :horizon,"
          + " stamps = :stamps, node = :node WHERE bucket = :bucket AND writer = :writer"
          + " IF incarnation = :last_incarnation AND lease = :last_lease";
  private static final String READ_HORIZONS =
      "SELECT writer, incarnation, horizon FROM writer_horizons WHERE bucket = ?";
  private static final String WRITE_HORIZON =
      "INSERT INTO writer_horizons (bucket, writer, incarnation, horizon) VALUES (?, ?, ?, ?)"
          + " USING TIMESTAMP ?";

  private final Cql cql;
  private final AtomicInteger used = new AtomicInteger();

  WriterTable(Cql cql) {
    this.cql = cql;
  }

  private static byte bucket(int writer) {
    return (byte) (writer / BUCKET);
  }

  /// All ids ever used, from 0 up.
  List<WriterRow> rows() {
    List<WriterRow> all = new ArrayList<>();
    for (int bucket = 0; bucket * BUCKET == all.size() && all.size() < WRITERS_MAX; bucket++) {
      for (Row row : cql.rows(cql.prepare(READ).bind((byte) bucket))) {
        all.add(WriterRow.of(row));
      }
    }
    used.accumulateAndGet(all.size(), Math::max);
    return all;
  }

  /// Returns the number of ids that the reads of this table have found.
  int used() {
    return used.get();
  }

  /// Returns the row of every id that was ever used, with the progress that its holder has
  /// published, or else with the row's own horizon.
  Map<WriterRow, Watermark> watermarks() {
    Map<WriterRow, Watermark> all = new HashMap<>();
    for (int bucket = 0; bucket * BUCKET == all.size() && all.size() < WRITERS_MAX; bucket++) {
      List<List<Row>> answers =
          cql.all(
              List.of(
                  cql.prepare(READ).bind((byte) bucket),
                  cql.prepare(READ_HORIZONS).bind((byte) bucket)));
      Map<Integer, Row> told = new HashMap<>();
      answers.get(1).forEach(row -> told.put(row.getInt("writer"), row));
      for (Row row : answers.get(0)) {
        WriterRow writer = WriterRow.of(row);
        long horizon = published(writer, told.get(writer.writer()), writer.horizon());
        long newest = published(writer, told.get(NEWEST + writer.writer()), horizon);
        all.put(writer, new Watermark(horizon, newest));
      }
    }

    used.accumulateAndGet(all.size(), Math::max);
    return all;
  }

  private static long published(WriterRow writer, @Nullable Row row, long otherwise) {
    return row != null && writer.incarnation().equals(row.getUuid("incarnation"))
        ? Math.max(writer.horizon(), row.getLong("horizon"))
        : otherwise;
  }

  /// Replaces a row of the same id.
  ///
  /// @param from the last row read; null for an unused id
  /// @return whether `to` is stored now
  /// @throws ProblemException if the outcome is unknown
  boolean replace(@Nullable WriterRow from, WriterRow to) {
    BoundStatement statement = from == null ? bound(INSERT, to) : update(from, to);
    Decision decision = cql.decide(statement.setTimeout(ANSWER));
    return switch (decision) {
      case Decision.Applied _ -> true;
      case Decision.Refused _ -> false;
      case Decision.Unknown _ -> to.equals(now(to.writer()));
    };
  }

  private BoundStatement update(WriterRow from, WriterRow to) {
    return bound(UPDATE, to)
        .setUuid("last_incarnation", from.incarnation())
        .setInstant("last_lease", from.lease());
  }

  private BoundStatement bound(String statement, WriterRow to) {
    return cql.prepare(statement)
        .bind()
        .setByte("bucket", bucket(to.writer()))
        .setInt("writer", to.writer())
        .setUuid("incarnation", to.incarnation())
        .setInstant("lease", to.lease())
        .setLong("horizon", to.horizon())
        .setLong("stamps", to.stamps())
        .setString("node", to.node());
  }

  /// Reads a row after settling all writes in progress on it.
  @Nullable WriterRow now(int writer) {
    Row row = cql.serial(cql.prepare(READ_ONE).bind(bucket(writer), writer));
    return row == null ? null : WriterRow.of(row);
  }

  /// Publishes the progress of a writer, in one atomic batch.
  void tell(int writer, UUID incarnation, Watermark progress, long stamp) {
    PreparedStatement write = cql.prepare(WRITE_HORIZON);
    cql.write(
        Mutations.joined(
            List.of(
                write.bind(bucket(writer), writer, incarnation, progress.horizon(), stamp),
                write.bind(
                    bucket(writer), NEWEST + writer, incarnation, progress.newest(), stamp))));
  }
}
