package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.RangeReader;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Lists and scans the records of the table `registry`.
///
/// Thread-safe.
final class RecordReader {

  /// The least and the most records that one statement reads from a partition.
  private static final int BLOCK_MIN = 8;

  private static final int BLOCK_MAX = 512;

  /// The partitions of one statement. ScyllaDB allows 100.
  private static final int PARTITIONS_MAX = 64;

  /// The manifest of a pack can have 100 kB.
  private static final int SCAN_PAGE = 200;

  /// A page of a scan ends after this many records of other kinds for each one that it may return.
  private static final int SKIPPED_MAX = 10;

  /// The starts of the tokens in the former partitions, and in those of single records.
  private static final String LISTED = "id ";

  private static final String SCANNED = "token ";

  private final Cql cql;
  private final PreparedStatement list;
  private final PreparedStatement scan;
  private final RangeReader reader = new RangeReader();

  RecordReader(Cql cql) {
    this.cql = cql;
    this.list =
        cql.prepare(
            "SELECT bucket, id, json FROM registry WHERE kind = ? AND bucket IN ? AND id >= ? AND id < ? PER PARTITION LIMIT ?");
    this.scan =
        cql.prepare(
            "SELECT token(kind, bucket), kind, json FROM registry"
                + " WHERE token(kind, bucket) >= ? AND token(kind, bucket) <= ? AND id = ? ALLOW FILTERING");
  }

  /// See [Registry#list]. For a scattered kind, it lists only the former partitions.
  NavigableMap<String, byte[]> list(RecordLayout layout, String prefix, String after, int max) {
    return list(layout, _ -> true, prefix, after, max);
  }

  private NavigableMap<String, byte[]> list(
      RecordLayout layout, Predicate<Short> selected, String prefix, String after, int max) {
    Comparator<String> order = RecordReader::compare;
    TreeMap<String, byte[]> records = new TreeMap<>(order);
    String last = prefix + Character.toString(Character.MAX_CODE_POINT);
    String next = compare(after, prefix) < 0 ? prefix : after + '\0';
    int width = 1;
    while (next != null && records.size() < max) {
      String first = next;
      RecordLayout.Window window = layout.window(first, width);
      String beyond =
          window.end() == null || compare(window.end(), last) >= 0 ? null : window.end();
      String end = Objects.requireNonNullElse(beyond, last);
      List<Short> partitions = window.buckets().stream().filter(selected).toList();
      int sharing = beyond == null ? Math.max(1, partitions.size()) : width;
      int limit = Math.min(max, Math.clamp(2L * max / sharing, BLOCK_MIN, BLOCK_MAX));
      List<BoundStatement> reads =
          partitions.stream()
              .gather(Gatherers.windowFixed(PARTITIONS_MAX))
              .map(buckets -> list.bind(layout.kind(), buckets, first, end, limit))
              .toList();

      TreeMap<String, byte[]> some = new TreeMap<>(order);
      int[] counts = new int[layout.formerBuckets() + layout.buckets()];
      String covered = null;
      for (Row row : cql.all(reads).stream().flatMap(List::stream).toList()) {
        String id = Objects.requireNonNull(row.getString("id"));
        ByteBuffer json = row.getByteBuffer("json");
        if (json != null) {
          some.put(id, ByteUtils.getArray(json));
        }
        if (++counts[row.getShort("bucket")] == limit
            && (covered == null || compare(id, covered) < 0)) {
          covered = id;
        }
      }
      records.putAll(covered == null ? some : some.headMap(covered, true));
      next = covered == null ? beyond : covered + '\0';
      width = covered == null ? 8 * width : width;
    }
    while (records.size() > max) {
      records.pollLastEntry();
    }
    return records;
  }

  /// By code points, the order of UTF-8.
  private static int compare(String a, String b) {
    return Arrays.compare(a.codePoints().toArray(), b.codePoints().toArray());
  }

  /// Implements [Registry#scan] for a scattered kind: first its former partitions, then the table
  /// by token.
  Registry.Page scan(RecordLayout layout, KeyRange range, @Nullable String token, int max) {
    if (token != null && token.startsWith(SCANNED)) {
      return scan(
          layout,
          range,
          Math.max(range.first(), Long.parseLong(token.substring(SCANNED.length()))),
          max);
    }
    NavigableMap<String, byte[]> former =
        layout.formerBuckets() == 0
            ? new TreeMap<>()
            : list(
                layout,
                bucket -> range.contains(layout.formerKey(bucket)),
                "",
                token == null ? "" : token.substring(LISTED.length()),
                max);
    if (former.isEmpty()) {
      return scan(layout, range, range.first(), max);
    }
    String next = former.size() < max ? SCANNED + Long.MIN_VALUE : LISTED + former.lastKey();

    return new Registry.Page(former, next);
  }

  private Registry.Page scan(RecordLayout layout, KeyRange range, long first, int max) {
    Map<String, byte[]> records = new LinkedHashMap<>();
    RangeReader.Cursor<Row> cursor =
        reader.open(
            new Table(),
            KeyRange.sortable(first),
            RangeReader.after(KeyRange.sortable(range.last())));
    long read = 0;
    long bytes = 0;
    long previous = first;
    for (Row row = cursor.next(); row != null; row = cursor.next()) {
      boolean full =
          records.size() >= max
              || read++ >= (long) SKIPPED_MAX * max
              || bytes >= MemoryPool.batchBytes();
      // Two partitions can have the same token.
      if (full && row.getLong(0) != previous) {
        return new Registry.Page(records, SCANNED + row.getLong(0));
      }
      previous = row.getLong(0);
      String kind = Objects.requireNonNull(row.getString("kind"));
      ByteBuffer json = row.getByteBuffer("json");
      if (json != null && kind.startsWith(layout.prefix())) {
        bytes += json.remaining();
        records.put(kind.substring(layout.prefix().length()), ByteUtils.getArray(json));
      }
    }
    return new Registry.Page(records, null);
  }

  /// The records with their own partitions.
  private final class Table implements RangeReader.Source<Row> {

    @Override
    public Object name() {
      return "registry";
    }

    @Override
    public Iterator<Row> read(byte[] from, byte[] to) {
      BigInteger first = ceiling(from);
      BigInteger last = ceiling(to).subtract(BigInteger.ONE);
      // No partition has the least token, which as an upper bound means the end of the ring.
      if (first.compareTo(last) > 0 || last.signum() == 0) {
        return Collections.emptyIterator();
      }
      BoundStatement read =
          scan.bind(
              first.longValue() ^ Long.MIN_VALUE,
              last.longValue() ^ Long.MIN_VALUE,
              RecordLayout.OWN);
      return cql.rows(read.setPageSize(SCAN_PAGE)).iterator();
    }

    /// Returns the first token whose key is not less than `key`, as an unsigned number.
    private static BigInteger ceiling(byte[] key) {
      return new BigInteger(1, Arrays.copyOf(key, Long.BYTES))
          .add(key.length > Long.BYTES ? BigInteger.ONE : BigInteger.ZERO);
    }

    @Override
    public byte[] key(Row row) {
      return KeyRange.sortable(row.getLong(0));
    }
  }
}
