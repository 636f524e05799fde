package dev.pinfold.cql.pins.lists;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.cql.session.Cql;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Directory of the slices of each list: table `list_slices`, a row per slice, written with its
/// entries. `pins/cql/DESIGN.md` has a drawing.
///
/// The slice of all positions has no row, because readers always search it. Narrow slices are
/// listed in their era's partition. Wide slices and one row per era are in the root partition. No
/// partition therefore exceeds 70,000 rows, however long the list is.
///
/// Reading takes up to three steps: the root partition, the narrow slices of the first era, and the
/// slices that overlap the end of the page from outside. The last two are prefetched with the
/// first: the era in which the list began last time, and the overlap of the last page end. A wrong
/// guess costs the extra step.
///
/// A row stores the number of its last insertion. A writer that inserts entries refreshes a row
/// older than [#FRESH_MICROS]. Therefore a row may be deleted, at its own timestamp, if the low
/// watermark is that much past it and the slice is *then* found empty: any later insertion writes
/// the row again with a greater number. The same holds for an era and its slices.
///
/// Safe for use by many threads.
final class SliceDirectory {

  /// Time before a durable row is refreshed.
  static final long FRESH_MICROS = 10_000_000;

  /// Number of slices read at a time.
  static final int PAGE = 128;

  /// The root partition.
  private static final long ROOT = -1;

  private static final String PUT =
      "INSERT INTO list_slices (list, era, slice, put) VALUES (?, ?, ?, ?) USING TIMESTAMP ?";

  private static final String DELETE =
      "DELETE FROM list_slices USING TIMESTAMP ? WHERE list = ? AND era = ? AND slice = ?";

  private static final String FROM_FIRST =
      "SELECT slice, put FROM list_slices WHERE list = ? AND era = ? AND slice >= ? AND slice <= ?"
          + " LIMIT "
          + PAGE;

  private static final String FROM_LAST =
      "SELECT slice, put FROM list_slices WHERE list = ? AND era = ? AND slice >= ? AND slice <= ?"
          + " ORDER BY slice DESC LIMIT "
          + PAGE;

  private static final String SOME =
      "SELECT slice, put FROM list_slices WHERE list = ? AND era IN ? AND slice IN ?";

  /// A slice of a list.
  ///
  /// @param put number of the row's last insertion; 0 if it has no row
  record Part(ListKey list, Slice slice, long put) {}

  /// The slices of a list that overlap a range.
  ///
  /// @param edge end of the complete part, in reading order; null if the whole range is complete
  /// @param drained eras without slices in the range
  record Page(List<Part> parts, @Nullable Place edge, List<Part> drained) {}

  private record Known(ListKey list, Slice slice) {}

  /// Last insertions of a row by this node.
  ///
  /// @param durable number of the last one known to be durable; or [#NEVER]
  /// @param asked number of the last one that was handed out
  private record Put(long durable, long asked) {}

  /// The first page of a list, as it was read last.
  ///
  /// @param low end of the page if slices could overlap it, else 0
  private record Beginning(Slice era, long low) {}

  private static final long NEVER = Long.MIN_VALUE / 2;

  private final Cql cql;
  private final PreparedStatement put;
  private final PreparedStatement delete;
  private final PreparedStatement fromFirst;
  private final PreparedStatement fromLast;
  private final PreparedStatement some;
  private final Object lock = new Object();

  @GuardedBy("lock")
  private final Map<Known, Put> fresh;

  /// Guesses for the next read of a first page. The rows that are read confirm or refute them.
  @GuardedBy("lock")
  private final Map<ListKey, Beginning> beginnings;

  SliceDirectory(Cql cql, int cached) {
    this.cql = cql;
    this.put = cql.prepare(PUT);
    this.delete = cql.prepare(DELETE);
    this.fromFirst = cql.prepare(FROM_FIRST);
    this.fromLast = cql.prepare(FROM_LAST);
    this.some = cql.prepare(SOME);
    this.fresh = Widths.bounded(cached);
    this.beginnings = Widths.bounded(cached);
  }

  /// Adds the directory rows of a slice, unless they are durable and fresh.
  void put(ListKey list, Slice slice, long number, List<Statement<?>> statements) {
    if (slice.equals(Slice.EVERYTHING)) {
      return;
    }
    putRow(list, slice, number, statements);
    if (isInEra(list, slice)) {
      putRow(list, Slice.era(slice.start()), number, statements);
    }
  }

  private void putRow(ListKey list, Slice slice, long number, List<Statement<?>> statements) {
    synchronized (lock) {
      Known known = new Known(list, slice);
      Put last = fresh.get(known);
      long durable = last == null ? NEVER : last.durable();
      if (number <= durable + FRESH_MICROS) {
        return;
      }
      fresh.put(known, new Put(durable, number));
    }
    statements.add(row(list, slice, number));
  }

  /// Returns the insertion of the row of a slice or an era.
  BoundStatement row(ListKey list, Slice slice, long number) {
    return put.bind(list.bytes(), era(list, slice), slice.number(), number, number);
  }

  /// Records that the statements of [#put] for that number are durable.
  void written(ListKey list, Slice slice, long number) {
    writtenRow(list, slice, number);
    if (isInEra(list, slice)) {
      writtenRow(list, Slice.era(slice.start()), number);
    }
  }

  private void writtenRow(ListKey list, Slice slice, long number) {
    synchronized (lock) {
      fresh.computeIfPresent(
          new Known(list, slice),
          (_, last) -> last.asked() == number ? new Put(number, number) : last);
    }
  }

  static boolean isInEra(ListKey list, Slice slice) {
    return list.table().hasEras() && slice.isNarrow();
  }

  private static long era(ListKey list, Slice slice) {
    return isInEra(list, slice) ? slice.eraNumber() : ROOT;
  }

  /// Deletes the row of a slice or an era that was found empty.
  ///
  /// @param settled low watermark, taken before the row was read, and the row before the slice
  /// @return null if the row must stay for now
  @Nullable Statement<?> emptied(Part part, long settled) {
    if (part.put() == 0 || part.put() + FRESH_MICROS >= settled) {
      return null;
    }
    return delete.bind(
        part.put(), part.list().bytes(), era(part.list(), part.slice()), part.slice().number());
  }

  /// Returns whether an era has no slices at all.
  boolean isEmpty(Part era) {
    return cql.one(
            fromFirst.bind(
                era.list().bytes(), era.slice().eraNumber(), Long.MIN_VALUE, Long.MAX_VALUE))
        == null;
  }

  /// One list while its directory is read.
  private static final class Reading {
    private final ListKey list;
    private final boolean newestFirst;
    private final Place from;
    private final Map<Slice, Part> parts = new LinkedHashMap<>();
    private final List<Part> eras = new ArrayList<>();
    private final List<Part> drained = new ArrayList<>();
    private Place low;
    private Place high;
    private boolean hasAllWide = true;
    private boolean hasEra;
    private boolean hasNarrowest;
    private boolean hasCovering;

    Reading(ListKey list, Place from, Place to, boolean newestFirst) {
      this.list = list;
      this.newestFirst = newestFirst;
      this.from = from;
      this.low = from;
      this.high = to;
    }

    /// Adds rows of the root partition.
    void addRoot(List<Row> rows) {
      add(rows);
      hasAllWide = rows.size() < PAGE;
    }

    /// Adds prefetched rows of an era if the list begins in it.
    void addGuessed(Slice era, List<Row> rows) {
      if (lacksEra() && eras.getFirst().slice().equals(era)) {
        addEra(rows);
      }
    }

    /// Adds the slices prefetched for the predicted end of the page. They are valid if the actual
    /// end is in the same slices. The narrowest slice may differ if the one at the actual end was
    /// already read.
    void addGuessedCovering(long position, List<Row> rows) {
      int shift = hasNarrowest ? Slice.SHIFTS[1] : Slice.SHIFTS[0];
      if (!lacksEra() && Slice.of(position, shift).equals(Slice.of(low.position(), shift))) {
        add(rows);
        hasCovering = true;
      }
    }

    /// Returns whether the first era is still to be read.
    boolean lacksEra() {
      return !eras.isEmpty() && !hasEra;
    }

    /// Adds the narrow slices of the first era.
    void addEra(List<Row> rows) {
      hasEra = true;
      add(rows);
      if (rows.size() == PAGE) {
        Slice last = new Slice(rows.getLast().getLong("slice"));
        hasNarrowest = last.shift() == Slice.SHIFTS[0] && last.from().equals(low);
        leaveOutWhatIsCut();
      }
      if (rows.isEmpty()) {
        drained.add(eras.getFirst());
      }
      if (eras.size() > 1) {
        // Up to the next era with slices.
        Slice next = eras.get(1).slice();
        end(newestFirst ? next.to() : next.from());
      }
    }

    /// Adds rows in reading order. A full page of rows ends the complete part at its last slice.
    void add(List<Row> rows) {
      for (Row row : rows) {
        Part part = new Part(list, new Slice(row.getLong("slice")), row.getLong("put"));
        if (!part.slice().isEra()) {
          // A row that was read twice may have been refreshed in between; either version will do.
          parts.putIfAbsent(part.slice(), part);
        } else if (part.slice().from().compareTo(high) < 0
            && part.slice().to().compareTo(low) > 0) {
          eras.add(part);
        }
      }
      if (rows.size() == PAGE) {
        Place last = new Slice(rows.getLast().getLong("slice")).from();
        end(last);
      }
    }

    /// Shortens the complete part.
    private void end(Place place) {
      if (newestFirst) {
        low = Place.max(low, place);
      } else {
        high = Place.min(high, place);
      }
    }

    /// Moves the end to a boundary of all narrow widths, unless nothing would be left.
    private void leaveOutWhatIsCut() {
      long between = Slice.endOfNarrow(low.position());
      if (newestFirst && parts.keySet().stream().anyMatch(slice -> slice.start() >= between)) {
        end(Place.before(between));
      }
    }

    /// Returns whether slices that begin before the page may overlap it. Wide slices are all known
    /// if the list was read from its first position; narrow ones never cross a boundary of all
    /// narrow widths.
    boolean isReachedInto() {
      return low.position() > 0
          && !(hasAllWide
              && from.position() == 0
              && Slice.endOfNarrow(low.position()) == low.position());
    }
  }

  /// Finds the slices that overlap a range, for each list, in reading order.
  ///
  /// A page ends with its era if the list has narrow slices there.
  List<Page> read(List<ListKey> lists, Place from, Place to, boolean newestFirst) {
    boolean atBeginning = newestFirst ? to.equals(Place.END) : from.equals(Place.FIRST);
    List<Reading> readings =
        lists.stream().map(list -> new Reading(list, from, to, newestFirst)).toList();
    addRoots(readings, to, atBeginning);
    addEras(readings.stream().filter(Reading::lacksEra).toList());
    if (atBeginning) {
      readings.forEach(this::noteBeginning);
    }
    addCovering(
        readings.stream()
            .filter(reading -> reading.isReachedInto() && !reading.hasCovering)
            .toList());
    List<Page> pages = new ArrayList<>();
    for (Reading reading : readings) {
      Place edge = newestFirst ? reading.low : reading.high;
      boolean isWhole = edge.equals(newestFirst ? from : to);
      pages.add(
          new Page(
              List.copyOf(reading.parts.values()),
              isWhole ? null : edge,
              List.copyOf(reading.drained)));
    }
    return pages;
  }

  /// Reads the root partitions, and prefetches with the guesses of the last first page.
  private void addRoots(List<Reading> readings, Place to, boolean atBeginning) {
    List<BoundStatement> statements = new ArrayList<>();
    List<@Nullable Beginning> guesses = new ArrayList<>();
    for (Reading reading : readings) {
      long first = reading.from.position();
      // The era of the first place may begin before it.
      long root = reading.list.table().hasEras() ? Slice.era(first).start() : first;
      statements.add(range(reading.list, ROOT, root, to, reading.newestFirst));
      Beginning guess = atBeginning ? beginning(reading.list) : null;
      guesses.add(guess);
      if (guess != null) {
        statements.add(
            range(reading.list, guess.era().eraNumber(), first, to, reading.newestFirst));
        if (guess.low() > 0) {
          statements.add(covering(reading.list, guess.low()));
        }
      }
    }
    Iterator<List<Row>> rows = cql.all(statements).iterator();
    for (int i = 0; i < readings.size(); i++) {
      readings.get(i).addRoot(rows.next());
      Beginning guess = guesses.get(i);
      if (guess != null) {
        readings.get(i).addGuessed(guess.era(), rows.next());
        if (guess.low() > 0) {
          readings.get(i).addGuessedCovering(guess.low(), rows.next());
        }
      }
    }
  }

  private @Nullable Beginning beginning(ListKey list) {
    synchronized (lock) {
      return beginnings.get(list);
    }
  }

  private void noteBeginning(Reading reading) {
    synchronized (lock) {
      if (reading.eras.isEmpty()) {
        beginnings.remove(reading.list);
      } else {
        Slice era = reading.eras.getFirst().slice();
        long low = reading.isReachedInto() ? reading.low.position() : 0;
        beginnings.put(reading.list, new Beginning(era, low));
      }
    }
  }

  private BoundStatement range(ListKey list, long era, long first, Place to, boolean newestFirst) {
    return (newestFirst ? fromLast : fromFirst)
        .bind(
            list.bytes(),
            era,
            Math.max(1, Slice.leastNumber(first)),
            Slice.greatestNumber(Math.min(to.position(), Place.POSITION_MAX)));
  }

  /// Reads the narrow slices of the first eras.
  private void addEras(List<Reading> readings) {
    List<BoundStatement> statements = new ArrayList<>();
    for (Reading reading : readings) {
      Slice era = reading.eras.getFirst().slice();
      statements.add(
          range(
              reading.list,
              era.eraNumber(),
              reading.low.position(),
              reading.high,
              reading.newestFirst));
    }
    List<List<Row>> rows = cql.all(statements);
    for (int i = 0; i < rows.size(); i++) {
      readings.get(i).addEra(rows.get(i));
    }
  }

  /// Reads the slices that begin before the page and overlap it.
  private void addCovering(List<Reading> readings) {
    List<BoundStatement> statements = new ArrayList<>();
    for (Reading reading : readings) {
      statements.add(covering(reading.list, reading.low.position()));
    }
    List<List<Row>> rows = cql.all(statements);
    for (int i = 0; i < rows.size(); i++) {
      readings.get(i).add(rows.get(i));
    }
  }

  /// The slices that contain positions; `positions` belong to `lists` by index.
  List<List<Part>> at(List<ListKey> lists, List<Long> positions) {
    List<BoundStatement> statements = new ArrayList<>();
    for (int i = 0; i < lists.size(); i++) {
      statements.add(covering(lists.get(i), positions.get(i)));
    }
    List<List<Row>> rows = cql.all(statements);
    List<List<Part>> all = new ArrayList<>();
    for (int i = 0; i < lists.size(); i++) {
      Reading reading = new Reading(lists.get(i), Place.FIRST, Place.END, false);
      reading.add(rows.get(i));
      all.add(List.copyOf(reading.parts.values()));
    }
    return all;
  }

  /// Reads the slices of all widths at a position.
  private BoundStatement covering(ListKey list, long position) {
    List<Long> numbers = new ArrayList<>();
    for (int shift : Slice.SHIFTS) {
      numbers.add(Slice.of(position, shift).number());
    }
    List<Long> eras =
        list.table().hasEras() ? List.of(ROOT, Slice.era(position).eraNumber()) : List.of(ROOT);
    return some.bind(list.bytes(), eras, numbers);
  }
}
