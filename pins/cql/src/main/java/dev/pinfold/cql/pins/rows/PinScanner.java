package dev.pinfold.cql.pins.rows;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.RangeReader;
import dev.pinfold.cql.session.Tokens;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.KeyRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Scans the table `pins` by token and CID, across any number of tombstones. Each item consists of
/// the rows of one CID, and its key for the [RangeReader] is the token followed by the CID.
///
/// Thread-safe.
public final class PinScanner {

  /// Pages are small, because nodes read more rows than they return.
  private static final int PAGE = 500;

  private static final byte[] FIRST = {};

  /// Sorts after every CID and every request id, whose seventh byte contains the UUID version.
  private static final byte[] LAST = {-1, -1, -1, -1, -1, -1, -1};

  private static final String SELECT =
      "SELECT slot, cid, part, key, "
          + PinRows.ALL_COLUMNS
          + " FROM pins WHERE token(slot) >= ? AND token(slot) <= ? AND ";
  private static final String CIDS = SELECT + "cid >= ? AND cid < ? AND part <= ? ALLOW FILTERING";
  private static final String KEYS =
      SELECT + "cid = ? AND part = ? AND key >= ? AND key < ? ALLOW FILTERING";

  private final Cql cql;
  private final byte lastPart;
  private final RangeReader reader = new RangeReader();

  /// Creates a scanner of the parts up to [PinRows#PIN] or [PinRows#REQUEST].
  public PinScanner(Cql cql, byte lastPart) {
    this.cql = cql;
    this.lastPart = lastPart;
  }

  /// Scans the tokens after `start`, up to and including `end`.
  public RangeReader.Cursor<List<Row>> tokens(long start, long end) {
    return reader.open(
        new Table(PAGE), KeyRange.sortable(start, LAST), KeyRange.sortable(end, LAST));
  }

  /// Scans the pins of a range.
  ///
  /// @param wanted the number of pins that the caller expects to take
  public RangeReader.Cursor<List<Row>> range(KeyRange range, int wanted) {
    return reader.open(
        tableFor(wanted),
        KeyRange.sortable(range.first(), FIRST),
        KeyRange.sortable(range.last(), LAST));
  }

  /// Scans the pins of a range after a CID, which need not be in it.
  public RangeReader.Cursor<List<Row>> after(KeyRange range, int slot, Cid cid, int wanted) {
    if (Tokens.ofSlot(slot) < range.first()) {
      return range(range, wanted);
    }
    byte[] from = RangeReader.after(KeyRange.sortable(Tokens.ofSlot(slot), cid.bytes()));
    return reader.open(tableFor(wanted), from, KeyRange.sortable(range.last(), LAST));
  }

  /// Only the row after a pin shows that the pin is complete.
  private Table tableFor(int wanted) {
    return new Table(Math.min(wanted, PAGE) + 1);
  }

  private static byte[] keyOf(Row row) {
    return KeyRange.sortable(Tokens.ofSlot(row.getInt("slot")), bytes(row, "cid"));
  }

  private static byte[] bytes(Row row, String column) {
    return ByteUtils.getArray(Objects.requireNonNull(row.getByteBuffer(column)));
  }

  private static long token(byte[] key) {
    return ByteBuffer.wrap(Arrays.copyOf(key, Long.BYTES)).getLong() ^ Long.MIN_VALUE;
  }

  private static byte[] cid(byte[] key) {
    return Arrays.copyOfRange(key, Math.min(Long.BYTES, key.length), key.length);
  }

  /// Returns the reads of a range. A partition at either end needs its own if it is read in part.
  private List<BoundStatement> statements(byte[] from, byte[] to) {
    List<BoundStatement> statements = new ArrayList<>();
    long first = token(from);
    long last = token(to);
    if (first == last) {
      add(first, last, cid(from), cid(to), statements);
      return statements;
    }
    if (cid(from).length > 0) {
      add(first, first, cid(from), LAST, statements);
      first++;
    }
    if (Arrays.equals(cid(to), LAST)) {
      add(first, last, FIRST, LAST, statements);
    } else {
      add(first, last - 1, FIRST, LAST, statements);
      add(last, last, FIRST, cid(to), statements);
    }
    return statements;
  }

  private void add(long first, long last, byte[] from, byte[] to, List<BoundStatement> statements) {
    // No partition has the least token, which as an upper bound means the end of the ring.
    if (first <= last && last != Long.MIN_VALUE && Arrays.compareUnsigned(from, to) < 0) {
      statements.add(
          cql.prepare(CIDS)
              .bind(first, last, ByteBuffer.wrap(from), ByteBuffer.wrap(to), lastPart));
    }
  }

  private final class Table implements RangeReader.Source<List<Row>> {
    private final int pageSize;

    Table(int pageSize) {
      this.pageSize = pageSize;
    }

    @Override
    public Object name() {
      return "pins";
    }

    @Override
    public Iterator<List<Row>> read(byte[] from, byte[] to) {
      if (!Arrays.equals(RangeReader.after(from), to)) {
        return new Groups(
            statements(from, to).stream().map(each -> each.setPageSize(pageSize)).iterator());
      }
      // A read of one CID can skip the other parts instead of filtering them.
      List<Row> rows = new ArrayList<>();
      if (token(from) != Long.MIN_VALUE) {
        for (byte part = PinRows.PIN; part <= lastPart; part++) {
          Part source = new Part(cql, token(from), ByteBuffer.wrap(cid(from)), part);
          rows.addAll(reader.open(source, FIRST, LAST).take(Integer.MAX_VALUE));
        }
      }
      return rows.isEmpty() ? Collections.emptyIterator() : List.of(rows).iterator();
    }

    @Override
    public byte[] key(List<Row> rows) {
      return keyOf(rows.getFirst());
    }

    /// Returns the first CID, whose own row precedes its tombstones.
    @Override
    public byte @Nullable [] suspect(byte[] from, byte[] to) {
      try {
        for (BoundStatement statement : statements(from, to)) {
          Row row = cql.one(statement.setPageSize(1));
          if (row != null) {
            return keyOf(row);
          }
        }
      } catch (ProblemException e) {
        // The tombstones precede the first row, so the range has to be split blindly.
        if (!RangeReader.isAborted(e)) {
          throw e;
        }
      }
      return null;
    }
  }

  /// The rows of one part of a CID.
  private record Part(Cql cql, long token, ByteBuffer cid, byte part)
      implements RangeReader.Source<Row> {
    @Override
    public Object name() {
      return this;
    }

    @Override
    public Iterator<Row> read(byte[] from, byte[] to) {
      return cql.rows(
              cql.prepare(KEYS)
                  .bind(token, token, cid, part, ByteBuffer.wrap(from), ByteBuffer.wrap(to))
                  .setPageSize(PAGE))
          .iterator();
    }

    @Override
    public byte[] key(Row row) {
      return bytes(row, "key");
    }
  }

  /// Groups the rows of consecutive statements by CID.
  private final class Groups implements Iterator<List<Row>> {
    private final Iterator<BoundStatement> statements;
    private Iterator<Row> rows = Collections.emptyIterator();
    private @Nullable Row ahead;

    Groups(Iterator<BoundStatement> statements) {
      this.statements = statements;
    }

    private @Nullable Row peek() {
      while (ahead == null && (rows.hasNext() || statements.hasNext())) {
        if (rows.hasNext()) {
          ahead = rows.next();
        } else {
          rows = cql.rows(statements.next()).iterator();
        }
      }
      return ahead;
    }

    @Override
    public boolean hasNext() {
      return peek() != null;
    }

    @Override
    public List<Row> next() {
      Row first = peek();
      if (first == null) {
        throw new NoSuchElementException();
      }
      List<Row> group = new ArrayList<>(1);
      for (Row row = first; row != null && isSamePin(first, row); row = peek()) {
        group.add(row);
        ahead = null;
      }
      return group;
    }

    private static boolean isSamePin(Row a, Row b) {
      return a.getInt("slot") == b.getInt("slot")
          && Objects.equals(a.getByteBuffer("cid"), b.getByteBuffer("cid"));
    }
  }
}
