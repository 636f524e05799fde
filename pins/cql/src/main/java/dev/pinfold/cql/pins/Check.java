package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.changes.FeedReader;
import dev.pinfold.cql.pins.counts.CountDeltas;
import dev.pinfold.cql.pins.counts.CountSubject;
import dev.pinfold.cql.pins.counts.Counts;
import dev.pinfold.cql.pins.lists.Coverage;
import dev.pinfold.cql.pins.lists.Entry;
import dev.pinfold.cql.pins.lists.ListDelta;
import dev.pinfold.cql.pins.lists.Lists;
import dev.pinfold.cql.pins.lists.PlacementIndex;
import dev.pinfold.cql.pins.rows.Columns;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.pins.stats.RangeSizes;
import dev.pinfold.cql.pins.stats.SlotStatistics;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.Mutations;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The consistency check of the CQL store. It compares all pins with their checksums, request rows,
/// list entries and counts. It reports errors and optionally repairs them:
///
/// - A missing list entry is inserted with its change number as the timestamp, so a later deletion
///   still wins.
/// - A pin in the wrong partition is moved ([Misplaced]).
/// - An orphaned request row is deleted if its pin is unchanged.
/// - In a keyspace that predates the tag, priority or placement lists, the missing entries are
/// inserted, and
///   a complete run marks those lists as complete. Without repair, they are not reported as errors.
/// - Wrong counts are corrected by adding the difference to this writer's row.
/// - In a keyspace that predates the usage counters, they are computed in the same way and marked
/// as
///   complete. Until then, they are not reported as errors.
/// - If pins restored from a backup are older than the feed, the feed's start is moved back.
///
/// A wrong checksum is only reported, because the correct value is unknown.
///
/// Counts are compared only if no pin changed during the run. Otherwise the report says so, and the
/// check should be repeated at a quieter time.
///
/// Stale list entries are not errors: readers detect and delete them.
public final class Check {

  /// Number of parts of the whole table; a check can resume at any of them.
  public static final int PARTS = 1_024;

  private static final int PAGE = 500;

  /// Number of pins compared together, as neighbouring list entries are read together.
  private static final int BATCH = 2_048;

  /// Maximum number of rows in a batch, without those of its last pin: each request of a pin may
  /// have a row.
  private static final int ROWS = 4 * BATCH;

  private static final long CLOCKS_DIFFER_MICROS = 10_000_000;

  /// An inconsistency that the check found.
  ///
  /// @param cid the pin's CID, or null for counts
  /// @param mended whether it was repaired
  public record Finding(String code, @Nullable Cid cid, String details, boolean mended) {}

  /// Totals of a run.
  ///
  /// @param counted whether counts were compared
  public record Report(long pins, long requests, long findings, boolean counted) {

    Report with(long more) {
      return new Report(pins, requests, findings + more, counted);
    }
  }

  private final Cql cql;
  private final FeedReader feed;
  private final Numbers numbers;
  private final PinRows pinRows;
  private final PrimaryRowReader truth;
  private final Lists lists;
  private final CountsCheck counts;
  private final Coverage coverage;
  private final Coverage usageCoverage;
  private final Coverage placementCoverage;
  private final SlotStatistics statistics;
  private final Misplaced misplaced;
  private final PreparedStatement range;

  Check(
      Cql cql,
      FeedReader feed,
      Numbers numbers,
      PinRows pinRows,
      PrimaryRowReader truth,
      Lists lists,
      Counts counts,
      Coverage coverage,
      Coverage usageCoverage,
      Coverage placementCoverage,
      SlotStatistics statistics,
      Misplaced misplaced) {
    this.statistics = statistics;
    this.cql = cql;
    this.feed = feed;
    this.numbers = numbers;
    this.pinRows = pinRows;
    this.truth = truth;
    this.lists = lists;
    this.counts = new CountsCheck(counts, numbers);
    this.coverage = coverage;
    this.usageCoverage = usageCoverage;
    this.placementCoverage = placementCoverage;
    this.misplaced = misplaced;
    this.range =
        cql.prepare(
            "SELECT slot, cid, part, key, "
                + PinRows.ALL_COLUMNS
                + " FROM pins WHERE token(slot) > ? AND token(slot) <= ?");
  }

  /// Checks the parts in order, starting at `first`.
  ///
  /// @param first the zero-based first part; counts are compared only if it is 0
  /// @param rate the maximum number of pins per second
  /// @param repair whether to repair errors
  /// @param findings receives errors as they are found
  /// @param done receives the number of each finished part
  public Report run(
      int first, int rate, boolean repair, Consumer<Finding> findings, IntConsumer done) {
    Run run = new Run(rate, repair, findings);
    Report report = run.run(first, done);
    // What was moved is counted where it is now.
    return run.moved == 0
        ? report
        : new Run(rate, repair, findings).run(first, done).with(report.findings());
  }

  /// One run.
  private final class Run {
    private final int rate;
    private final boolean repair;
    private final Consumer<Finding> findings;
    private final long start = System.nanoTime();
    private final Map<CountSubject, long[]> sums = new TreeMap<>();
    private final RangeSizes sizes = statistics.recount();

    /// Whether entries by tag and priority may be missing.
    private final boolean isPartial = !coverage.isWhole();

    /// Whether a placement that is missing in the index by peer is an error.
    private final boolean expectsPlacements = placementCoverage.isWhole();

    /// Whether all requests were looked at.
    private boolean isWhole = true;

    /// The number of the first change that a pin remembers.
    private long oldest = Long.MAX_VALUE;

    private long moved;
    private long walked;
    private long pins;
    private long requests;
    private long found;

    Run(int rate, boolean repair, Consumer<Finding> findings) {
      this.rate = rate;
      this.repair = repair;
      this.findings = findings;
    }

    Report run(int first, IntConsumer done) {
      long before = feed.last();
      for (int part = first; part < PARTS; part++) {
        part(part);
        done.accept(part);
      }
      if (repair && first == 0 && isWhole) {
        coverage.complete();
      }
      if (repair && first == 0) {
        placementCoverage.complete();
        statistics.correct(sizes);
      }
      age();
      boolean counted = first == 0 && feed.last() == before && numbers.isQuiet();
      if (counted) {
        for (String wrong : counts.compare(sums, repair, usageCoverage.isWhole())) {
          tell("wrong_counts", null, wrong, repair);
        }
        if (repair) {
          usageCoverage.complete();
        }
      }
      return new Report(pins, requests, found, counted);
    }

    /// Compares the beginning of the feed with the first change that a pin remembers.
    private void age() {
      long born = feed.born();
      if (oldest < born - CLOCKS_DIFFER_MICROS) {
        if (repair) {
          feed.born(oldest);
        }
        tell(
            "feed_too_young",
            null,
            "the feed starts at " + born + ", the oldest pin at " + oldest,
            repair);
      }
    }

    private void tell(String code, @Nullable Cid cid, String details, boolean mended) {
      found++;
      findings.accept(new Finding(code, cid, details, mended));
    }

    private void part(int part) {
      long width = Long.divideUnsigned(-1L, PARTS) + 1;
      long from = Long.MIN_VALUE + part * width;
      long to = part == PARTS - 1 ? Long.MAX_VALUE : from + width;
      List<List<Row>> batch = new ArrayList<>();
      List<Row> rows = new ArrayList<>();
      List<Row> astray = new ArrayList<>();
      int held = 0;
      for (Row row : cql.rows(range.bind(from, to).setPageSize(PAGE))) {
        if (!astray.isEmpty() && !isOfSame(astray.getFirst(), row)) {
          misplaced(astray);
          astray.clear();
        }
        if (misplaced.has(row)) {
          astray.add(row);
          continue;
        }
        if (!rows.isEmpty() && !isOfSame(rows.getFirst(), row)) {
          batch.add(rows);
          held += rows.size();
          rows = new ArrayList<>();
        }
        // At most the work of a second.
        if (batch.size() == Math.min(BATCH, rate) || held >= ROWS) {
          compare(batch);
          batch.clear();
          held = 0;
        }
        // Former states and outcomes of operations are not compared.
        byte kind = row.getByte("part");
        if (kind == PinRows.PIN || kind == PinRows.REQUEST) {
          rows.add(row);
        }
      }
      if (!astray.isEmpty()) {
        misplaced(astray);
      }
      if (!rows.isEmpty()) {
        batch.add(rows);
      }
      compare(batch);
    }

    /// @param rows all of a pin, in a partition where it is not looked for
    private void misplaced(List<Row> rows) {
      pace(1);
      Row first = rows.getFirst();
      Cid cid = PinRows.cid(first);
      if (first.getByte("part") == PinRows.PIN) {
        oldest = Math.min(oldest, PinRows.stored(cid, first).number());
      }
      boolean mended = repair && misplaced.move(rows);
      if (mended) {
        moved++;
      }
      tell("misplaced", cid, "slot " + first.getInt("slot"), mended);
    }

    /// @param batch the rows of each pin
    private void compare(List<List<Row>> batch) {
      pace(batch.size());
      List<List<PrimaryRowReader.Wanted>> wanted = new ArrayList<>();
      for (List<Row> rows : batch) {
        Cid cid = PinRows.cid(rows.getFirst());
        wanted.add(
            PrimaryRowReader.parts(summed(cid, rows)).stream()
                .map(ids -> new PrimaryRowReader.Wanted(cid, ids, null))
                .toList());
      }
      // The pages of a scan may mix two changes; this read does not.
      Iterator<PrimaryRowReader.Seen> seen =
          truth.read(wanted.stream().flatMap(List::stream).toList()).iterator();
      Map<Cid, Stored> there = new HashMap<>();
      List<Stored> placed = new ArrayList<>();
      Set<Entry> entries = new HashSet<>();
      for (int i = 0; i < batch.size(); i++) {
        List<PrimaryRowReader.Seen> parts = wanted.get(i).stream().map(_ -> seen.next()).toList();
        Stored stored = parts.getFirst().stored();
        placed.add(stored);
        // A concurrent change writes its own secondary data.
        if (parts.stream().allMatch(part -> part.stored().number() == stored.number())) {
          Cid cid = wanted.get(i).getFirst().cid();
          Pin pin = stored.pin();
          if (pin != null) {
            there.put(cid, stored);
            List<PinRequest> all = requests(stored, pin, parts);
            sizes.add(pin, all);
            entries.addAll(Lists.entriesOf(pin, all));
          }
          orphans(cid, stored, batch.get(i));
        } else {
          isWhole = false;
        }
      }
      Map<Cid, Set<Entry>> missing = new HashMap<>();
      for (Entry entry : lists.missing(entries)) {
        missing.computeIfAbsent(entry.cid(), _ -> new HashSet<>()).add(entry);
      }
      missing.forEach((cid, some) -> missing(cid, Objects.requireNonNull(there.get(cid)), some));
      checkPlacements(placed);
    }

    /// Finds the placements that the index by peer lacks.
    private void checkPlacements(List<Stored> batch) {
      Map<Cid, Stored> byCid = new HashMap<>();
      List<Pin> all = new ArrayList<>();
      for (Stored stored : batch) {
        Pin pin = stored.pin();
        if (pin != null) {
          byCid.put(pin.cid(), stored);
          all.add(pin);
        }
      }
      List<Statement<?>> insertions = new ArrayList<>();
      for (PlacementIndex.Key key : lists.placements().missing(all)) {
        Stored stored = Objects.requireNonNull(byCid.get(key.cid()));
        // Also if the pin has changed since: a later deletion has a greater timestamp.
        insertions.add(lists.placements().insertion(key, stored.number()));
        if (expectsPlacements && isStill(stored, key.cid())) {
          tell("entry_missing", key.cid(), "placements of " + key.peer(), repair);
        }
      }
      if (repair) {
        cql.write(Mutations.joined(insertions));
      }
    }

    private static boolean isOfSame(Row a, Row b) {
      return a.getInt("slot") == b.getInt("slot")
          && Objects.equals(a.getByteBuffer("cid"), b.getByteBuffer("cid"));
    }

    /// Compares the checksum of a pin, and adds the pin to the counts.
    ///
    /// @return its requests, by its own row or by theirs
    private List<RequestId> summed(Cid cid, List<Row> rows) {
      Set<RequestId> ids = new LinkedHashSet<>();
      for (Row row : rows) {
        if (row.getByte("part") == PinRows.REQUEST) {
          ids.add(PinRows.id(Objects.requireNonNull(row.getByteBuffer("key"))));
        }
      }
      boolean whole = rows.getFirst().getByte("part") == PinRows.PIN;
      Stored stored = whole ? PinRows.stored(cid, rows.getFirst()) : Stored.NOTHING;
      Pin pin = stored.pin();
      if (pin != null) {
        pins++;
        oldest = Math.min(oldest, stored.number());
        CountDeltas.of(null, pin).addTo(sums);
        sum(cid, rows.getFirst(), Columns.of(pin, stored.number(), stored.leadVersion()));
        for (RequestRef ref : pin.requests()) {
          if (!ref.id().equals(pin.lead())) {
            ids.add(ref.id());
          }
        }
      }
      return List.copyOf(ids);
    }

    private void pace(int more) {
      long due = start + Duration.ofSeconds(1).toNanos() / rate * walked;
      walked += more;
      long millis = (due - System.nanoTime()) / 1_000_000;
      if (millis > 0) {
        try {
          Thread.sleep(millis);
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new ProblemException(
              Problem.of(Problem.Kind.CANCELLED, "interrupted", "The check was interrupted."));
        }
      }
    }

    private void sum(Cid cid, Row row, Map<String, Object> columns) {
      if (Columns.checksum(columns) != row.getInt("checksum")) {
        tell("wrong_sum", cid, "part " + row.getByte("part"), false);
      }
    }

    // ---- requests and lists

    /// The existing requests of a pin.
    private List<PinRequest> requests(Stored stored, Pin pin, List<PrimaryRowReader.Seen> parts) {
      List<PinRequest> all = new ArrayList<>();
      for (RequestRef ref : pin.requests()) {
        PinRequest request = null;
        for (int i = 0; i < parts.size() && request == null; i++) {
          request = parts.get(i).request(ref.id());
        }
        if (request != null) {
          all.add(request);
        } else if (isStill(stored, pin.cid())) {
          tell("request_missing", pin.cid(), ref.id().toString(), false);
        }
      }
      boolean wanted =
          pin.placements().values().stream()
              .anyMatch(placement -> placement.status().intent() == PinIntent.HELD);
      if (pin.isReleased() && wanted && isStill(stored, pin.cid())) {
        tell(
            "pin_without_requests",
            pin.cid(),
            "peers store the pin, but it has no requests",
            false);
      }
      requests += all.size();
      return all;
    }

    private void missing(Cid cid, Stored stored, Set<Entry> entries) {
      Set<Entry> wrong = new HashSet<>(entries);
      if (isPartial) {
        Set<Entry> later = entries.stream().filter(Lists::isLater).collect(Collectors.toSet());
        wrong.removeAll(later);
        // Also if the pin has changed since: a change writes only the entries that it makes.
        insert(later, stored);
      }
      if (wrong.isEmpty() || !isStill(stored, cid)) {
        return;
      }
      insert(wrong, stored);
      for (Entry entry : wrong) {
        tell("entry_missing", cid, entry.list().toString(), repair);
      }
    }

    private void insert(Set<Entry> entries, Stored stored) {
      if (repair && !entries.isEmpty()) {
        ListDelta missing = new ListDelta(entries, Set.of());
        cql.write(lists.writes(missing, null, stored.number()).puts());
      }
    }

    /// Returns whether the pin is unchanged since.
    private boolean isStill(Stored stored, Cid cid) {
      Row row = cql.serial(pinRows.read(cid, List.of(RowKey.OF_PIN)));
      return row != null && PinRows.stored(cid, row).number() == stored.number();
    }

    private void orphans(Cid cid, Stored stored, List<Row> rows) {
      Pin pin = stored.pin();
      for (Row row : rows) {
        if (row.getByte("part") != PinRows.REQUEST) {
          continue;
        }
        ByteBuffer key = Objects.requireNonNull(row.getByteBuffer("key"));
        RequestId id = PinRows.id(key);
        if (pin != null && Stored.ref(pin, id) != null && !id.equals(pin.lead())) {
          sum(cid, row, Columns.of(PinRows.request(id, cid, row, PinStatus.QUEUED)));
          continue;
        }
        RowKey orphan = RowKey.request(id);
        if (cql.serial(pinRows.read(cid, List.of(orphan))) != null
            && (stored.number() == 0 || isStill(stored, cid))) {
          boolean mended =
              repair && cql.decide(pinRows.deleteIfThere(cid, orphan)) instanceof Decision.Applied;
          tell("request_without_pin", cid, id.toString(), mended);
        }
      }
    }
  }
}
