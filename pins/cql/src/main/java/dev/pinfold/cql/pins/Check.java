package dev.pinfold.cql.pins;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.DefaultBatchType;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.TemporaryFiles;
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
import dev.pinfold.cql.pins.rows.PageRows;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.PinRows.RowKey;
import dev.pinfold.cql.pins.rows.PinScanner;
import dev.pinfold.cql.pins.rows.Slots;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.pins.stats.RangeSizes;
import dev.pinfold.cql.pins.stats.SlotStatistics;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.cql.session.Decision;
import dev.pinfold.cql.session.Mutations;
import dev.pinfold.cql.session.RangeReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestPage;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.Share;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The consistency check of the CQL store. It compares all pins with their checksums, request rows,
/// list entries and counts. It reports errors and optionally repairs them:
///
/// - A missing list entry is inserted with its change number as the timestamp, so a later deletion
///   still wins.
/// - A pin in the wrong partition is moved ([Misplaced]).
/// - A missing or damaged page of requests is rewritten if the cache or `pin_history` has it.
///   Otherwise its pin cannot be checked, and the counts are not compared.
/// - An orphaned request row is deleted if its pin is unchanged.
/// - In a keyspace that predates the tag, priority or placement lists, the missing entries are
///   inserted, and a complete run marks those lists as complete. Without repair, they are not
///   reported as errors.
/// - Wrong counts are corrected by adding the difference to this writer's row.
/// - In a keyspace that predates the usage counters, they are computed in the same way and marked
///   as complete. Until then, they are not reported as errors.
/// - If pins restored from a backup are older than the feed, the feed's start is moved back.
///
/// The check scans the lists once and then the pins once, and joins the two through a sorted file
/// ([ScannedEntries]). It reads single rows only to confirm an error. A [Share] of the check looks
/// up the entries of its pins instead, and the last share compares the [CheckTotals].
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

  /// Number of pins compared together, as neighbouring list entries are read together.
  private static final int BATCH = 2_048;

  /// Maximum number of rows in a batch, without those of its last pin: each request of a pin may
  /// have a row.
  private static final int ROWS = 4 * BATCH;

  /// Number of list entries that count as one pin for the rate limit.
  private static final int ENTRIES_PER_PIN = 8;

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
  private final Slots slots;
  private final Lists lists;
  private final CountsCheck counts;
  private final Coverage coverage;
  private final Coverage usageCoverage;
  private final Coverage placementCoverage;
  private final SlotStatistics statistics;
  private final Misplaced misplaced;
  private final PinScanner scanner;
  private final Registry registry;

  Check(
      Cql cql,
      FeedReader feed,
      Numbers numbers,
      PinRows pinRows,
      Slots slots,
      Lists lists,
      Counts counts,
      Coverage coverage,
      Coverage usageCoverage,
      Coverage placementCoverage,
      SlotStatistics statistics,
      Misplaced misplaced,
      Registry registry) {
    this.registry = registry;
    this.statistics = statistics;
    this.cql = cql;
    this.feed = feed;
    this.numbers = numbers;
    this.pinRows = pinRows;
    this.slots = slots;
    this.lists = lists;
    this.counts = new CountsCheck(counts, numbers);
    this.coverage = coverage;
    this.usageCoverage = usageCoverage;
    this.placementCoverage = placementCoverage;
    this.misplaced = misplaced;
    this.scanner = new PinScanner(cql, PinRows.REQUEST);
  }

  /// Runs a check with its temporary file in the default directory.
  public Report run(
      int first, int rate, boolean repair, Consumer<Finding> findings, IntConsumer done) {
    Path temporary = TemporaryFiles.directory();
    return run(Share.WHOLE, first, rate, repair, temporary, findings, _ -> {}, done);
  }

  /// Scans the lists, and then checks the parts in order, starting at `first`.
  ///
  /// @param first the zero-based first part; counts are compared only if it is 0
  /// @param rate the maximum number of pins per second
  /// @param repair whether to repair errors
  /// @param temporary a directory with about 15 bytes of space per list entry
  /// @param findings receives errors as they are found
  /// @param listed receives the number of list entries scanned so far
  /// @param done receives the number of each finished part
  public Report run(
      Share share,
      int first,
      int rate,
      boolean repair,
      Path temporary,
      Consumer<Finding> findings,
      LongConsumer listed,
      IntConsumer done) {
    long earlier = 0;
    for (boolean again = false; ; again = true) {
      try (ScannedEntries scanned = new ScannedEntries(slots, temporary)) {
        Run run = new Run(rate, repair, findings, scanned);
        if (share.isWhole()) {
          run.scanLists(listed);
        }
        Report report = run.run(share, first, done).with(earlier);
        // A second run counts the moved pins where they are now.
        if (again || run.moved == 0) {
          return report;
        }
        earlier = report.findings();
      }
    }
  }

  /// One run.
  private final class Run {
    private final int rate;
    private final boolean repair;
    private final Consumer<Finding> findings;
    private final ScannedEntries scanned;
    private final long start = System.nanoTime();
    private final Map<CountSubject, long[]> sums = new TreeMap<>();
    private final RangeSizes sizes = statistics.recount();

    /// Whether entries by tag and priority may be missing.
    private final boolean isPartial = !coverage.isWhole();

    /// Whether a placement that is missing in the index by peer is an error.
    private final boolean expectsPlacements = placementCoverage.isWhole();

    /// Whether all requests were looked at.
    private boolean isWhole = true;

    /// Whether all pins could be decoded.
    private boolean isReadable = true;

    /// The number of the first change that a pin remembers.
    private long oldest = Long.MAX_VALUE;

    private long listedEntries;
    private long moved;
    private long walked;
    private long pins;
    private long requests;
    private long found;

    Run(int rate, boolean repair, Consumer<Finding> findings, ScannedEntries scanned) {
      this.scanned = scanned;
      this.rate = rate;
      this.repair = repair;
      this.findings = findings;
    }

    void scanLists(LongConsumer listed) {
      lists.scan(entry -> {
        scanned.add(entry);
        if (++listedEntries % ENTRIES_PER_PIN == 0) {
          pace(1);
          listed.accept(listedEntries);
        }
      });
    }

    Report run(Share share, int first, IntConsumer done) {
      CheckTotals.begin(registry, share);
      long before = feed.last();
      boolean skipped = false;
      for (int part = 0; part < PARTS; part++) {
        if (share.contains(part, PARTS) && part < first) {
          skipped = true;
        } else if (share.contains(part, PARTS)) {
          part(part);
          done.accept(part);
        }
      }
      CheckTotals.Summary own =
          new CheckTotals.Summary(
              before, oldest, !skipped && isReadable, isWhole, repair, sizes.values());
      CheckTotals all = new CheckTotals(own, sums).exchange(registry, share);
      boolean counted = all != null && compare(all);
      return new Report(pins, requests, found, counted);
    }

    /// Returns whether the counts were compared.
    private boolean compare(CheckTotals all) {
      CheckTotals.Summary summary = all.summary();
      if (summary.repaired() && summary.allPins()) {
        if (summary.allRequests()) {
          coverage.complete();
        }
        placementCoverage.complete();
        RangeSizes total = statistics.recount();
        total.add(summary.sizes());
        statistics.correct(total);
      }
      age(summary.oldest());
      if (!summary.allPins() || hasChangedSince(summary.before()) || !numbers.isQuiet()) {
        return false;
      }
      for (String wrong : counts.compare(all.counts(), repair, usageCoverage.isWhole())) {
        tell("wrong_counts", null, wrong, repair);
      }
      if (repair) {
        usageCoverage.complete();
      }
      return true;
    }

    /// The end of an idle feed also advances, so it cannot be compared.
    private boolean hasChangedSince(long number) {
      try {
        return !feed.changes(KeyRange.ALL, number, 1).changes().isEmpty();
      } catch (ProblemException e) {
        if (!e.problem().code().equals(ErrorCodes.CHANGES_GONE)) {
          throw e;
        }
        return true;
      }
    }

    /// Compares the beginning of the feed with the first change that a pin remembers.
    private void age(long oldest) {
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
      int held = 0;
      RangeReader.Cursor<List<Row>> cursor = scanner.tokens(from, to);
      for (List<Row> rows = cursor.next(); rows != null; rows = cursor.next()) {
        if (misplaced.has(rows.getFirst())) {
          misplaced(rows);
          continue;
        }
        batch.add(rows);
        held += rows.size();
        // At most the work of a second.
        if (batch.size() == Math.min(BATCH, rate) || held >= ROWS) {
          compare(batch);
          batch.clear();
          held = 0;
        }
      }
      compare(batch);
    }

    /// @param rows all of a pin, in a partition where it is not looked for
    private void misplaced(List<Row> rows) {
      pace(1);
      Row first = rows.getFirst();
      Cid cid = PinRows.cid(first);
      if (first.getByte("part") == PinRows.PIN) {
        oldest = Math.min(oldest, PinRows.number(first));
      }
      Stored stored = decode(cid, first);
      boolean mended = repair && stored != null && misplaced.move(stored, rows);
      if (mended) {
        moved++;
      }
      tell("misplaced", cid, "slot " + first.getInt("slot"), mended);
    }

    /// @param batch the rows of each pin
    private void compare(List<List<Row>> batch) {
      pace(batch.size());
      Map<Cid, Stored> there = new HashMap<>();
      Set<Entry> unseen = new HashSet<>();
      List<Stored> placed = new ArrayList<>();
      // The pages of a scan may mix two changes of a pin, so each error is confirmed by isStill.
      for (List<Row> rows : batch) {
        Cid cid = PinRows.cid(rows.getFirst());
        Stored stored = decode(cid, rows.getFirst());
        if (stored == null) {
          continue;
        }
        Pin pin = stored.pin();
        if (pin != null) {
          count(pin, stored, rows.getFirst());
          checkPages(pin, stored);
          there.put(cid, stored);
          if (!PlacementIndex.entriesOf(pin).stream().allMatch(scanned::contains)) {
            placed.add(stored);
          }
          List<PinRequest> all = requests(stored, pin, rows);
          sizes.add(pin, all);
          for (Entry entry : Lists.entriesOf(pin, all)) {
            if (!scanned.contains(entry)) {
              unseen.add(entry);
            }
          }
        }
        orphans(cid, stored, rows);
      }
      Map<Cid, Set<Entry>> missing = new HashMap<>();
      for (Entry entry : lists.missing(unseen)) {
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

    /// Decodes the first row of a CID. Reports a pin whose pages are lost, and returns null for it.
    private @Nullable Stored decode(Cid cid, Row first) {
      if (first.getByte("part") != PinRows.PIN) {
        return Stored.NOTHING;
      }
      List<RequestPage> pages =
          pinRows.pages().find(first.getInt("slot"), cid, PageRows.names(first));
      if (pages == null) {
        isReadable = false;
        tell("page_missing", cid, "no copy of the page is left", false);
        return null;
      }
      return PinRows.stored(cid, first, pages);
    }

    /// Adds a pin to the counts, and compares its checksum.
    private void count(Pin pin, Stored stored, Row row) {
      pins++;
      oldest = Math.min(oldest, stored.number());
      CountDeltas.of(null, pin).addTo(sums);
      sum(pin.cid(), row, stored.columns());
    }

    /// Finds the pages that were decoded from the cache or `pin_history`, and that the pin's
    /// partition lacks.
    private void checkPages(Pin pin, Stored stored) {
      Cid cid = pin.cid();
      for (RequestPage page : pinRows.pages().absent(slots.of(cid), cid, pin.requests().pages())) {
        RowKey key = RowKey.page(page.name());
        if (PageRows.decode(page.name(), cql.serial(pinRows.read(cid, List.of(key)))) == null
            && isStill(stored, cid)) {
          BatchStatement rewrite =
              BatchStatement.newInstance(
                  DefaultBatchType.UNLOGGED,
                  pinRows.updatePin(cid, Map.of("version", stored.version()), stored.version(), 0),
                  pinRows.update(cid, key, PageRows.columns(page), 0));
          boolean mended = repair && cql.decide(rewrite) instanceof Decision.Applied;
          tell("page_missing", cid, page.name(), mended);
        }
      }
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
              Problem.of(
                  Problem.Kind.CANCELLED, ErrorCodes.INTERRUPTED, "The check was interrupted."));
        }
      }
    }

    private void sum(Cid cid, Row row, Map<String, Object> columns) {
      if (!Objects.equals(columns.get("checksum"), row.getInt("checksum"))) {
        tell("wrong_sum", cid, "part " + row.getByte("part"), false);
      }
    }

    // ---- requests and lists

    /// The existing requests of a pin.
    private List<PinRequest> requests(Stored stored, Pin pin, List<Row> rows) {
      Map<RequestId, PinRequest> present = new HashMap<>();
      for (Row row : rows) {
        if (row.getByte("part") == PinRows.REQUEST) {
          RequestId id = PinRows.id(Objects.requireNonNull(row.getByteBuffer("key")));
          present.put(id, PinRows.request(id, pin.cid(), row, pin.statusOf(id)));
        }
      }
      List<PinRequest> all = new ArrayList<>();
      for (RequestRef ref : pin.requests()) {
        PinRequest request = ref.id().equals(pin.lead()) ? stored.lead() : present.get(ref.id());
        if (request != null) {
          all.add(request);
        } else if (isStill(stored, pin.cid())) {
          tell("request_missing", pin.cid(), ref.id().toString(), false);
        } else {
          isWhole = false;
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
      return row != null && PinRows.number(row) == stored.number();
    }

    private void orphans(Cid cid, Stored stored, List<Row> rows) {
      Pin pin = stored.pin();
      for (Row row : rows) {
        if (row.getByte("part") != PinRows.REQUEST) {
          continue;
        }
        ByteBuffer key = Objects.requireNonNull(row.getByteBuffer("key"));
        RequestId id = PinRows.id(key);
        if (pin != null && pin.requests().find(id) != null && !id.equals(pin.lead())) {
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
