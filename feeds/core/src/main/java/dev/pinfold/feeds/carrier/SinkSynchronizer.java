package dev.pinfold.feeds.carrier;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.feeds.Copy;
import dev.pinfold.feeds.Page;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Source;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Keeps one open copy in sync with the source, one step at a time. Changes have priority. Between
/// them it runs a full scan if the copy is new, belongs to another history, or is due for a check.
/// A long scan therefore never outlasts the store's change retention.
///
/// Used by one thread.
final class SinkSynchronizer {
  private static final System.Logger LOG = System.getLogger(SinkSynchronizer.class.getName());

  /// The number of keys sampled to detect that a resync would empty the sink.
  private static final int SAMPLE = 1_000;

  /// Rows that a heartbeat compares.
  private static final int SPOT = 16;

  /// A check that nobody waits for rests this many times as long as it works.
  private static final int REST = 4;

  private final FeedPlan plan;
  private final Source source;
  private final Delivery delivery;
  private final DeadLetters aside;
  private final Clock clock;
  private final InstantSource timer;
  private final long build;

  /// Null while the copy has no valid progress.
  private @Nullable Progress progress;

  private @Nullable Progress saved;
  private @Nullable String spot;
  private boolean held;
  private boolean behind;
  private long followNanos = System.nanoTime();
  private long walkNanos = followNanos;
  private long beatNanos = followNanos;

  /// @param build the id of the rebuild that the copy belongs to, or 0 for the live copy
  SinkSynchronizer(
      FeedPlan plan, Source source, DeadLetters aside, LongAdder carried, Clock clock, long build) {
    this.plan = plan;
    this.source = source;
    this.delivery = new Delivery(source, plan.pace(), aside, carried);
    this.aside = aside;
    this.clock = clock;
    this.timer = SteadyClock.timer(clock);
    this.build = build;
  }

  @Nullable Progress progress() {
    return progress;
  }

  /// Returns whether the feed is waiting for the operator's confirmation.
  boolean isHeld() {
    return held;
  }

  /// Whether the copy is whole, and had all changes when it last looked.
  boolean isCurrent() {
    return progress != null && progress.whole() && !behind;
  }

  long build() {
    return build;
  }

  DeadLetters aside() {
    return aside;
  }

  /// Takes up a copy that was just opened.
  void adopt(Copy copy) throws IOException {
    Progress found = stored(copy);
    if (copy.buffers() || !Objects.equals(found, saved)) {
      progress = found;
    }
    if (saved != null) {
      delivery.shrink();
    }
    saved = found;
    behind = true;
    delivery.stampAbove(found == null ? 0 : found.stamp(), clock.millis());
    if (progress != null && progress.history().equals(source.history())) {
      save(copy, progress);
    }
  }

  static @Nullable Progress stored(Copy copy) throws IOException {
    String json = copy.progress();
    return json == null ? null : Progress.parse(json);
  }

  /// Does what is due.
  ///
  /// @return nanoseconds until more is
  long step(Copy copy, FeedCommands orders) throws IOException {
    boolean succeeded = false;
    try {
      long wait = attempt(copy, orders);
      succeeded = true;
      return wait;
    } finally {
      delivery.stepEnded(succeeded);
    }
  }

  private long attempt(Copy copy, FeedCommands orders) throws IOException {
    if (progress == null || !progress.history().equals(source.history())) {
      begin(copy, orders);
      return held ? plan.pace().heartbeat().toNanos() : 0;
    }
    try {
      advance(copy, orders);
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.CHANGES_GONE)) {
        throw e;
      }
      progress = null;
    }
    if (build == 0) {
      aside.save();
    }
    if (progress == null || behind) {
      return 0;
    }
    long now = System.nanoTime();
    return Math.min(followNanos - now, progress.walk() == null ? Long.MAX_VALUE : walkNanos - now);
  }

  private Progress known() {
    return Objects.requireNonNull(progress);
  }

  private void advance(Copy copy, FeedCommands orders) throws IOException {
    if (behind || System.nanoTime() - followNanos >= 0) {
      follow(copy);
    }
    Progress.Walk walk = known().walk();
    boolean isAsked = orders.check() > known().answered();
    if (walk == null && (isAsked || isCheckDue())) {
      beginCheck(copy, orders);
    } else if (walk != null && !behind && System.nanoTime() - walkNanos >= 0) {
      long start = System.nanoTime();
      walk(copy, walk);
      boolean rests =
          walk.purpose() == Progress.Purpose.CHECK && !isAsked && walk.differences() == 0;
      walkNanos = start + (rests ? (1 + REST) * (System.nanoTime() - start) : 0);
    }
    if (System.nanoTime() - beatNanos >= 0) {
      beat(copy, orders);
    }
  }

  private boolean isCheckDue() {
    return !plan.checkEvery().isZero()
        && Math.abs(clock.millis() - known().checked()) >= plan.checkEvery().toMillis();
  }

  private void begin(Copy copy, FeedCommands orders) throws IOException {
    progress = null;
    String history = source.history();
    Source.Position end = source.end();
    List<String> sample = copy.keys(null, SAMPLE).items();
    boolean asks = build == 0 && !plan.disposable() && !orders.mayEmpty();
    held = asks && 10L * absent(sample).size() > 9L * sample.size();
    if (held) {
      return;
    }
    LOG.log(System.Logger.Level.INFO, "feed " + plan.name() + " is starting a full copy");
    Progress.Purpose purpose =
        sample.isEmpty() && saved == null ? Progress.Purpose.FILL : Progress.Purpose.COPY;
    save(
        copy,
        new Progress(
            history,
            end.number(),
            end.token(),
            0,
            build,
            Progress.Walk.of(purpose, orders.check()),
            0,
            0,
            0));
    delivery.carry(copy, asOfNow(aside.recount()));
  }

  /// Returns the given keys that have no row in the source.
  private List<String> absent(List<String> keys) {
    List<String> absent = new ArrayList<>();
    for (int at = 0; at < keys.size(); ) {
      for (Row row : source.read(keys.subList(at, keys.size()))) {
        if (row == null) {
          absent.add(keys.get(at));
        }
        at++;
      }
    }
    return absent;
  }

  private void beginCheck(Copy copy, FeedCommands orders) throws IOException {
    copy.distrust();
    delivery.carry(copy, asOfNow(aside.recount()));
    progress = known().with(Progress.Walk.of(Progress.Purpose.CHECK, orders.check()));
  }

  private Map<String, Instant> asOfNow(List<String> keys) {
    Map<String, Instant> timed = new LinkedHashMap<>();
    Instant now = clock.instant();
    keys.forEach(key -> timed.put(key, now));
    return timed;
  }

  private void follow(Copy copy) throws IOException {
    Source.Delta changes = source.since(known().reached(), delivery.size());
    delivery.carry(copy, changes.keys());
    behind = changes.more();
    followNanos = System.nanoTime() + plan.pace().pause().toNanos();
    // Numbers of a store that has begun to serve meanwhile mean something else.
    if (known().history().equals(source.history())) {
      progress = known().at(changes.last());
      if (isCurrent()) {
        copy.reached(known().history(), known().position());
      }
    }
  }

  private void walk(Copy copy, Progress.Walk walk) throws IOException {
    Page<?> page;
    List<Row> rows = List.of();
    List<String> surplus = List.of();
    if (walk.sweeps()) {
      Page<String> keys = copy.keys(walk.after(), delivery.size());
      surplus = absent(keys.items());
      page = keys;
    } else {
      Page<Row> read = source.page(walk.after(), delivery.size());
      rows =
          walk.purpose() == Progress.Purpose.FILL || read.items().isEmpty()
              ? read.items()
              : copy.differing(read.items());
      page = read;
    }
    Set<String> wrong = new HashSet<>();
    if (walk.purpose() == Progress.Purpose.CHECK) {
      wrong =
          source.unchanged(
              walk.sweeps() ? surplus : rows.stream().map(Row::key).toList(), known().reached());
    }
    wrong.removeAll(delivery.write(copy, rows, asOfNow(surplus)));
    Progress next = known().behind(page, wrong.size(), clock.millis());
    if (next.walk() != null) {
      progress = next;
      return;
    }
    save(copy, next);
    behind = true;
    if (next.differences() > 0) {
      LOG.log(
          System.Logger.Level.WARNING,
          "feed " + plan.name() + " repaired " + next.differences() + " rows that differed");
    }
  }

  /// Notices a sink that was emptied, restored or written by another, and saves the progress.
  private void beat(Copy copy, FeedCommands orders) throws IOException {
    if (!Objects.equals(stored(copy), saved)) {
      throw new IOException(
          "the progress in the sink changed unexpectedly: the sink lost data, or another server writes to it");
    }
    if (known().walk() == null) {
      retryDeadLetters(copy, orders);
    }
    if (!copy.buffers() && !behind && known().walk() == null) {
      Page<Row> some = source.page(spot, SPOT);
      List<Row> rows = some.items().stream().filter(row -> !aside.mayHave(row.key())).toList();
      List<String> keys =
          rows.isEmpty() ? List.of() : copy.differing(rows).stream().map(Row::key).toList();
      if (!source.unchanged(keys, known().reached()).isEmpty()) {
        beginCheck(copy, orders);
      }
      spot = some.next();
    }
    beatNanos = System.nanoTime() + plan.pace().heartbeat().toNanos();
    if (!known().equals(saved)) {
      save(copy, known());
    }
  }

  /// Retries some dead letters. If the sink accepts one, it was repaired, and all are retried.
  private void retryDeadLetters(Copy copy, FeedCommands orders) throws IOException {
    long before = aside.count();
    delivery.carry(copy, asOfNow(aside.due(timer.millis(), plan.pace().heartbeat())));
    if (aside.count() >= before) {
      return;
    }
    if (aside.hasUnlisted()) {
      beginCheck(copy, orders);
    } else {
      delivery.carry(copy, asOfNow(aside.recount()));
    }
    // The position does not cover these rows, so a buffering copy would lose them on close.
    save(copy, known());
  }

  /// Saves the progress before the copy is closed, if the sink is still as it was left.
  void leave(Copy copy) throws IOException {
    if (progress != null && !progress.equals(saved) && Objects.equals(stored(copy), saved)) {
      save(copy, known());
    }
  }

  private void save(Copy copy, Progress reached) throws IOException {
    if (build == 0) {
      aside.save();
    }
    Progress stamped = reached.stamped(delivery.nextStamp());
    copy.save(stamped.json(), stamped.stamp());
    progress = stamped;
    saved = stamped;
  }
}
