package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import java.lang.System.Logger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/// Reads the entries of all lists of pins and requests by scanning their tables.
final class ListScan {

  private static final Logger LOG = System.getLogger(ListScan.class.getName());

  /// The number of token ranges per table, so that a failure skips only a part of it.
  private static final int RANGES = 16;

  private static final long RANGE_WIDTH = Long.divideUnsigned(-1L, RANGES) + 1;

  /// The columns before the parts of the list's key.
  private static final int SLICE = 0;

  private static final int POSITION = 1;
  private static final int ID = 2;
  private static final int CID = 3;
  private static final int PARTS = 4;

  private final Cql cql;
  private final SliceDirectory directory;

  ListScan(Cql cql, SliceDirectory directory) {
    this.cql = cql;
    this.directory = directory;
  }

  /// See [Lists#scan].
  void run(Consumer<Entry> found) {
    scan(ListTable.REQUESTS, "requests_by_owner", "id", "owner, kind, value", "%s, slice", found);
    scan(ListTable.PEERS, "pins_by_peer", "cid AS id", "peer, lane", "%s, slice", found);
    scan(ListTable.DUE, "pin_ttl_queue", "id", "part", "slice, %s", found);
  }

  private void scan(
      ListTable table, String name, String id, String parts, String key, Consumer<Entry> found) {
    PreparedStatement range =
        cql.prepare(
            "SELECT slice, position, %s, cid, %s FROM %s WHERE token(%s) > ? AND token(%4$s) <= ?"
                .formatted(id, parts, name, key.formatted(parts)));
    for (int i = 0; i < RANGES; i++) {
      long from = Long.MIN_VALUE + i * RANGE_WIDTH;
      long to = i == RANGES - 1 ? Long.MAX_VALUE : from + RANGE_WIDTH;
      try {
        scan(table, cql.rows(range.bind(from, to)), found);
      } catch (ProblemException e) {
        if (e.problem().kind() == Problem.Kind.CANCELLED
            || !e.problem().code().startsWith("store_")) {
          throw e;
        }
        // A busy queue can have more tombstones than the database allows a page to read.
        LOG.log(
            Logger.Level.WARNING, "could not scan a part of " + name + "; using point reads", e);
      }
    }
  }

  private void scan(ListTable table, Iterable<Row> rows, Consumer<Entry> found) {
    Row first = null;
    ListKey list = null;
    boolean listed = false;
    for (Row row : rows) {
      Slice slice = new Slice(row.getLong(SLICE));
      if (list == null || !isSamePartition(row, Objects.requireNonNull(first))) {
        first = row;
        list = list(table, row);
        listed = PlacementIndex.isIndex(list) || isListed(list, slice);
      }
      long position = row.getLong(POSITION);
      Slice expected =
          PlacementIndex.isIndex(list) ? new Slice(position) : Slice.of(position, slice.shift());
      if (listed && slice.equals(expected)) {
        Place place = new Place(position, bytes(row, ID));
        found.accept(new Entry(list, place, Cid.of(ByteUtils.getArray(bytes(row, CID)))));
      }
    }
  }

  private static boolean isSamePartition(Row row, Row other) {
    for (int i = PARTS; i < row.size(); i++) {
      if (!Objects.equals(row.getBytesUnsafe(i), other.getBytesUnsafe(i))) {
        return false;
      }
    }
    return row.getLong(SLICE) == other.getLong(SLICE);
  }

  private static ListKey list(ListTable table, Row row) {
    List<Object> parts = new ArrayList<>();
    for (int i = PARTS; i < row.size(); i++) {
      parts.add(Objects.requireNonNull(row.getObject(i)));
    }
    return new ListKey(table, parts);
  }

  /// Returns whether readers of the list find the slice.
  private boolean isListed(ListKey list, Slice slice) {
    if (slice.equals(Slice.EVERYTHING)) {
      return list.table().shift() == Slice.WHOLE;
    }
    return directory.at(List.of(list), List.of(slice.start())).getFirst().stream()
        .anyMatch(part -> part.slice().equals(slice));
  }

  private static ByteBuffer bytes(Row row, int column) {
    return Objects.requireNonNull(row.getByteBuffer(column));
  }
}
