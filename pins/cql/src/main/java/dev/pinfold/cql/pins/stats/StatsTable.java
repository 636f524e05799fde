package dev.pinfold.cql.pins.stats;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Mutations;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The table `partition_stats`, with one partition per slot range.
///
/// A row's `stat` is `KIND/SOURCE`, and a range's value of a kind is the sum over all sources. A
/// source is a writer id, a share of a bulk load, or `check` for the correction from a full scan,
/// so each row has one writer.
///
/// | kind | value |
/// |---|---|
/// | `pins`, `bytes` | The source's net additions |
/// | `reads`, `writes` | Operations per hour during the source's last interval; expires |
/// | `cid:CID` | The same for all operations in the range, which that CID dominated; expires |
public final class StatsTable {

  private static final String PINS = "pins";
  private static final String BYTES = "bytes";
  private static final String READS = "reads";
  private static final String WRITES = "writes";
  private static final String CID = "cid:";
  private static final double HOUR = 3_600;

  /// Rates outlive their interval by a margin, so that they do not lapse before the next is
  /// written.
  private static final int RATE_SECONDS = (int) SlotStatistics.INTERVAL.toSeconds() * 3 / 2;

  private static final String WRITE =
      "INSERT INTO partition_stats (prefix, stat, value, updated) VALUES (?, ?, ?, ?) USING TTL ?";
  private static final String READ_ALL = "SELECT prefix, stat, value FROM partition_stats";
  private static final String READ_OWN = READ_ALL + " WHERE prefix = ? AND stat IN ?";

  private final Cql cql;

  public StatsTable(Cql cql) {
    this.cql = cql;
  }

  /// Reads all ranges in order, summed over all servers.
  public List<SlotRange> read() {
    List<Map<String, Long>> sums =
        Stream.<Map<String, Long>>generate(HashMap::new).limit(SlotRange.COUNT).toList();
    for (Row row : cql.rows(cql.prepare(READ_ALL).bind())) {
      sums.get(row.getInt("prefix")).merge(kind(row), row.getLong("value"), Long::sum);
    }
    return IntStream.range(0, SlotRange.COUNT).mapToObj(i -> range(i, sums.get(i))).toList();
  }

  private static String kind(Row row) {
    return Objects.requireNonNull(row.getString("stat")).split("/", 2)[0];
  }

  private static SlotRange range(int range, Map<String, Long> sums) {
    return new SlotRange(
        range,
        sums.getOrDefault(PINS, 0L),
        sums.getOrDefault(BYTES, 0L),
        sums.getOrDefault(READS, 0L) / HOUR,
        sums.getOrDefault(WRITES, 0L) / HOUR,
        sums.entrySet().stream()
            .filter(sum -> sum.getKey().startsWith(CID))
            .max(Map.Entry.comparingByValue())
            .map(sum -> sum.getKey().substring(CID.length()))
            .orElse(null));
  }

  /// Reads one source's sizes in some ranges.
  List<SlotRange> sizes(String source, List<Integer> ranges) {
    List<String> stats = List.of(PINS + "/" + source, BYTES + "/" + source);
    List<List<Row>> answers =
        cql.all(ranges.stream().map(range -> cql.prepare(READ_OWN).bind(range, stats)).toList());
    List<SlotRange> sizes = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      Map<String, Long> values = new HashMap<>();
      answers.get(i).forEach(row -> values.put(kind(row), row.getLong("value")));
      sizes.add(range(ranges.get(i), values));
    }
    return sizes;
  }

  /// Replaces one source's sizes in some ranges, and its rates in others.
  void write(String source, List<SlotRange> sizes, List<SlotRange> rates) {
    List<BoundStatement> writes = new ArrayList<>();
    for (SlotRange one : sizes) {
      writes.add(row(one, PINS, source, one.pins(), 0));
      writes.add(row(one, BYTES, source, one.bytes(), 0));
    }
    for (SlotRange one : rates) {
      long reads = Math.round(one.readsPerSecond() * HOUR);
      long changes = Math.round(one.writesPerSecond() * HOUR);
      writes.add(row(one, READS, source, reads, RATE_SECONDS));
      writes.add(row(one, WRITES, source, changes, RATE_SECONDS));
      if (one.busiestCid() != null) {
        writes.add(row(one, CID + one.busiestCid(), source, reads + changes, RATE_SECONDS));
      }
    }
    cql.write(Mutations.packed(cql, writes));
  }

  private BoundStatement row(SlotRange range, String kind, String source, long value, int ttl) {
    return cql.prepare(WRITE).bind(range.range(), kind + "/" + source, value, Instant.now(), ttl);
  }
}
