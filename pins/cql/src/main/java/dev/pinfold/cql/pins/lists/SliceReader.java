package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.RangeReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Reads ranges of list partitions, however many deleted entries they contain.
///
/// Thread-safe.
final class SliceReader {

  /// The places of one partition from `from` (inclusive) to `to` (exclusive).
  record Range(ListKey list, Slice slice, Place from, Place to) {
    Object partition() {
      return List.of(list, slice);
    }
  }

  private final Cql cql;
  private final RangeReader reader = new RangeReader();

  SliceReader(Cql cql) {
    this.cql = cql;
  }

  /// Returns the first `limit` rows of each range, in the order of its table.
  List<List<Row>> read(List<Range> ranges, int limit) {
    return read(
        ranges,
        limit,
        () ->
            cql.all(
                ranges.stream()
                    .map(range -> statement(range, range.from(), range.to(), limit))
                    .toList()));
  }

  /// Returns the result of `together`, which reads all ranges at once, unless they must be split.
  List<List<Row>> read(List<Range> ranges, int limit, Supplier<List<List<Row>>> together) {
    if (ranges.stream().noneMatch(this::isSplit)) {
      try {
        return together.get();
      } catch (ProblemException e) {
        if (!RangeReader.isAborted(e)) {
          throw e;
        }
      }
    }
    return ranges.stream()
        .map(
            range ->
                reader
                    .open(new Partition(range, limit), range.from().key(), range.to().key())
                    .take(limit))
        .toList();
  }

  /// Returns whether the range's partition recently had too many tombstones for one statement.
  boolean isSplit(Range range) {
    return reader.isSplit(range.partition());
  }

  /// Returns the place of a row.
  static Place place(ListTable table, Row row) {
    ByteBuffer id = Objects.requireNonNull(row.getByteBuffer("id"));
    if (table == ListTable.FORGET) {
      id = ByteBuffer.allocate(1 + id.remaining()).put(row.getByte("kind")).put(id).flip();
    }
    return new Place(row.getLong("position"), id);
  }

  private BoundStatement statement(Range range, Place from, Place to, int limit) {
    ListTable table = range.list().table();
    List<Object> values = new ArrayList<>(range.list().parts());
    values.add(range.slice().number());
    table.bind(from, values);
    table.bind(to, values);
    values.add(limit);
    return cql.prepare(table.read()).bind(values.toArray());
  }

  private final class Partition implements RangeReader.Source<Row> {
    private final Range range;
    private final int limit;

    Partition(Range range, int limit) {
      this.range = range;
      this.limit = limit;
    }

    @Override
    public Object name() {
      return range.partition();
    }

    @Override
    public Iterator<Row> read(byte[] from, byte[] to) {
      return cql.rows(statement(range, Place.of(from), Place.of(to), limit)).iterator();
    }

    @Override
    public byte[] key(Row row) {
      return place(range.list().table(), row).key();
    }

    @Override
    public boolean isDescending() {
      return range.list().table().newestFirst();
    }
  }
}
