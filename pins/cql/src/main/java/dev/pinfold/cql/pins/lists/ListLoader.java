package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns the sorted entries of a bulk load into the rows of lists, with their slice directory and
/// widths. It looks one full slice ahead, so the widths follow the density of each list.
///
/// Not thread-safe.
public final class ListLoader {

  /// Fewer entries would not show the density of a list.
  private static final int AIM_MIN = 16;

  /// The entries that this loader adds to a slice: usually, and at most.
  private final int aim;

  private final int full;

  private final Cql cql;
  private final Widths widths;
  private final SliceDirectory directory;
  private final long number;
  private final Consumer<BoundStatement> rows;

  /// Entries of the current list that have no slice yet.
  private final List<Entry> ahead = new ArrayList<>();

  private byte[] lastKey = {};

  /// The length of the current list's prefix in its keys.
  private int prefix;

  /// The slice that the current list filled last, or null.
  private @Nullable Slice previous;

  /// @param number the timestamp of the rows
  /// @param loaders the number of machines that add a random share of each list. Readers merge the
  ///   slices where their widths differ
  public ListLoader(Cql cql, long number, int loaders, Consumer<BoundStatement> rows) {
    this.aim = Math.max(AIM_MIN, Widths.AIM / loaders);
    this.full = aim * Widths.Limits.DEFAULT.full() / Widths.AIM;
    this.cql = cql;
    this.widths = new Widths(cql, Clock.systemUTC(), Widths.Limits.DEFAULT);
    this.directory = new SliceDirectory(cql, 0);
    this.number = number;
    this.rows = rows;
  }

  /// Adds the next entry in the order of [Entry#key].
  ///
  /// @throws ProblemException `request_exists` if two pins have a request with the same id
  public void add(byte[] key, Cid cid) {
    if (Arrays.equals(key, lastKey)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.REQUEST_EXISTS,
                  "two requests were assigned the same id; delete the loaded data and start again")
              .with("cid", cid.toString()));
    }
    ByteBuffer bytes = ByteBuffer.wrap(key);
    ListKey list;
    if (!ahead.isEmpty() && Arrays.mismatch(key, lastKey) >= prefix) {
      list = ahead.getFirst().list();
      bytes.position(prefix);
    } else {
      flush();
      list = ListKey.read(bytes);
      prefix = bytes.position();
    }
    lastKey = key;
    if (ahead.size() > full) {
      // Leaves at least the new entry, which identifies the list.
      writeSlice();
    }
    ahead.add(new Entry(list, new Place(bytes.getLong(), bytes.slice()), cid));
  }

  /// Writes the rest of the current list.
  public void flush() {
    while (!ahead.isEmpty()) {
      writeSlice();
    }
    previous = null;
  }

  private void writeSlice() {
    ListKey list = ahead.getFirst().list();
    Slice slice = previous;
    // More than a full slice of entries can share the narrowest slice.
    if (slice == null || !contains(slice, 0)) {
      slice = nextSlice(list);
    }
    PreparedStatement put = cql.prepare(list.table().put());
    int count = 0;
    for (; contains(slice, count); count++) {
      rows.accept(put.bind(list.table().row(ahead.get(count), slice, number).toArray()));
    }
    ahead.subList(0, count).clear();
    previous = slice;
  }

  /// Chooses the slice of the first entry, and writes its width and directory rows.
  private Slice nextSlice(ListKey list) {
    Slice before = previous;
    int current = before == null ? list.table().shift() : before.shift();
    int shift = current;
    if (contains(Slice.of(position(0), current), current == Slice.WHOLE ? aim : full)) {
      shift = widthFor(aim, list.table());
    } else if (current != Slice.WHOLE) {
      shift = Math.max(current, widthFor(aim / 2, list.table()));
    }
    if (shift != current) {
      widths.rows(list, before == null ? 0 : before.to().position(), shift, number).forEach(rows);
    }
    Slice slice = Slice.of(position(0), shift);
    if (shift != Slice.WHOLE) {
      rows.accept(directory.row(list, slice, number));
    }
    if (SliceDirectory.isInEra(list, slice)
        && (before == null || !before.isNarrow() || before.eraNumber() != slice.eraNumber())) {
      rows.accept(directory.row(list, Slice.era(slice.start()), number));
    }
    return slice;
  }

  /// Returns the greatest width that has at most `count` entries at the current density.
  private int widthFor(int count, ListTable table) {
    int widest = table.shift() == Slice.WHOLE ? Slice.WIDEST : table.shift();
    long span = ahead.size() > count ? position(count) - position(0) : Long.MAX_VALUE;
    int width = Slice.SHIFTS[0];
    for (int shift : Slice.SHIFTS) {
      if (shift <= widest && 1L << shift <= span) {
        width = shift;
      }
    }
    return width;
  }

  private boolean contains(Slice slice, int index) {
    return index < ahead.size() && Slice.of(position(index), slice.shift()).equals(slice);
  }

  private long position(int index) {
    return ahead.get(index).place().position();
  }
}
