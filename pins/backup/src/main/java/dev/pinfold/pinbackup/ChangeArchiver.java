package dev.pinfold.pinbackup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pinfold.backup.Archive;
import dev.pinfold.backup.ChangeArchive;
import dev.pinfold.backup.ClockSetbacks;
import dev.pinfold.backup.ExportWriter;
import dev.pinfold.backup.RangeSegment;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.ChangeHistory;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.service.RestoreMark;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Archives the changes of a keyspace. The holder of each range stores its changes, and publishes
/// their [RangeProgress]. The server with the archive's lease appends them once all ranges have
/// reached a number. If that server has all ranges, it appends the changes directly.
///
/// Object stores bill each request, so the servers *rest* while nothing changes: they read only the
/// keyspace, nobody has the lease, and the head is rarely rewritten.
///
/// One thread runs [#step] and [#finish]; the other methods are thread-safe.
public final class ChangeArchiver {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeArchiver.class);

  /// The objects that a range may be ahead of the archive.
  private static final int AHEAD_MAX = 16;

  /// The time without changes after which the servers rest, and the greatest age of the stored head
  /// while they do, both in lengths of the lease.
  private static final int REST_AFTER = 2;

  private static final int REST_MAX = 30;

  /// @param origin identifies the archive that has the objects; 0 if none has been read
  private record Report(long origin, List<RangeProgress> ranges) {}

  private static final Ranges.Topic<Report> REPORTS =
      new Ranges.Topic<>("change-archive", Report.class);

  private final ChangeHistory history;
  private final Ranges ranges;
  private final ChangeArchive changes;
  private final ClockSetbacks setbacks;
  private final ExportWriter owner;
  private final ExportWriter lease;
  private final long leaseMicros;
  private final Map<KeyRange, RangeProgress> own = new ConcurrentHashMap<>();

  /// After a failure, this server leaves its ranges to the others until this is due.
  private final Interval standby;

  @GuardedBy("this")
  private ExportWriter.@Nullable Turn turn;

  private volatile ChangeArchive.@Nullable Head head;

  /// The head that the last step at rest would have stored.
  private volatile ChangeArchive.@Nullable Head unstored;

  private volatile boolean resting;

  public ChangeArchiver(
      ChangeHistory history,
      Ranges ranges,
      Archive archive,
      String holder,
      Duration lease,
      Clock clock) {
    this.history = history;
    this.ranges = ranges;
    this.setbacks = new ClockSetbacks(archive, clock);
    this.changes = new ChangeArchive(archive);
    this.owner = new ExportWriter(archive, holder, lease, clock);
    this.lease = new ExportWriter(archive.within("change-writer"), holder, lease, clock);
    this.leaseMicros = TimeUnit.MICROSECONDS.convert(lease);
    this.standby = new Interval(clock, lease);
    ranges.publish(REPORTS, () -> new Report(origin(), List.copyOf(own.values())));
    ranges.offer(Duty.CHANGE_ARCHIVE, true);
  }

  /// Returns the progress as of the last step, or null if nothing is archived.
  public ChangeArchive.@Nullable Head head() {
    ChangeArchive.Head stored = head;
    ChangeArchive.Head ahead = unstored;
    return stored != null
            && ahead != null
            && ahead.end() == stored.end()
            && ahead.covered() > stored.covered()
        ? ahead
        : stored;
  }

  /// Returns whether the last step found no reason to write to the archive.
  public boolean isResting() {
    return resting;
  }

  /// Stores the settled changes of this server's ranges. A server that fails releases the lease and
  /// its ranges to the others.
  public void step(Backend store) throws IOException {
    boolean archived = false;
    try {
      List<KeyRange> held = ranges.held(Duty.CHANGE_ARCHIVE);
      own.keySet().retainAll(held);
      boolean alone = !store.pins().isUpgraded() || held.equals(ranges.all()) || isDisputed();
      resting = store.pins().isUpgraded() && rest(held);
      if (resting) {
        release();
      } else if (!lead(store, alone) || !alone) {
        write(held);
        join(true);
      }
      archived = true;
    } finally {
      if (!archived) {
        standby.restart();
        release();
      }
      ranges.standBy(Duty.CHANGE_ARCHIVE, !standby.isDue());
    }
  }

  /// Reads the changes of an idle keyspace, and returns whether the head can stay as it is.
  private boolean rest(List<KeyRange> held) throws IOException {
    if (!isIdle(head)) {
      return false;
    }
    write(held);
    if (extend(head)) {
      return true;
    }
    // The other servers may report their progress from a newer head.
    head = changes.head();
    return extend(head);
  }

  private boolean isIdle(ChangeArchive.@Nullable Head at) {
    return at != null && at.covered() - at.end() >= REST_AFTER * leaseMicros;
  }

  /// Advances [#unstored] from an idle and recent head, if no range has changed since.
  private boolean extend(ChangeArchive.@Nullable Head at) {
    if (at == null || !isIdle(at)) {
      return false;
    }
    List<KeyRange> all = ranges.all();
    Collection<RangeProgress> furthest = furthest(at, all);
    if (furthest.size() != all.size()
        || furthest.stream().anyMatch(progress -> progress.gone() || !progress.parts().isEmpty())) {
      return false;
    }
    long last = covered(furthest);
    unstored = new ChangeArchive.Head(at.origin(), at.end(), last);
    return last - at.covered() < REST_MAX * leaseMicros;
  }

  private long origin() {
    ChangeArchive.Head at = head;
    return at == null ? 0 : at.origin();
  }

  /// Returns whether a server writes to another archive, as during a change of `backup.to`.
  private boolean isDisputed() {
    long origin = origin();
    return origin != 0
        && ranges.others(REPORTS).stream()
            .anyMatch(report -> report.origin() != 0 && report.origin() != origin);
  }

  /// Archives the remaining changes of all ranges, unless another server has the lease.
  public void finish(Backend store) throws IOException {
    try {
      lead(store, true);
    } finally {
      release();
    }
  }

  /// Reads the head, and returns whether this server has the lease.
  ///
  /// @param directly whether it then archives all settled changes
  private synchronized boolean lead(Backend store, boolean directly) throws IOException {
    String database = store.pins().history();
    try {
      owner.claim(database);
      ChangeArchive.Head known = changes.head();
      head = known;
      ExportWriter.Turn held = turn == null ? lease.takeTurn(database) : turn;
      if (turn == null) {
        LOG.info("this server is now archiving the changes of the keyspace");
      }
      turn = held;
      held.requireHeld();
      long target = history.settled();
      setbacks.note(ChangeArchive.timeOf(target));
      // A restored snapshot keeps the identity of its keyspace, but has undone archived changes.
      RestoreMark.Restore restore = new RestoreMark(store.registry()).last();
      long restored = restore == null ? 0 : ChangeArchive.numberOf(restore.moment());
      ChangeArchive.Head at =
          known == null || known.origin() < restored ? changes.restart(target) : known;
      head = at;
      if (directly) {
        own.clear();
        catchUp(held, at, target);
      }
      return true;
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.BACKUP_IN_USE)) {
        throw e;
      }
      LOG.debug("another server is archiving the changes");
      release();
      return false;
    }
  }

  private void catchUp(ExportWriter.Turn held, ChangeArchive.Head from, long target)
      throws IOException {
    ChangeArchive.Head at = from;
    try {
      while (at.covered() < target) {
        held.requireHeld();
        at = changes.append(at, target, source(KeyRange.ALL, target));
        head = at;
      }
    } catch (ProblemException e) {
      requireGone(e);
      restart(at);
    }
  }

  private ChangeArchive.Source source(KeyRange range, long target) {
    return (after, sink) -> history.read(range, after, target, sink);
  }

  private static void requireGone(ProblemException e) {
    if (!e.problem().code().equals(ErrorCodes.CHANGES_GONE)) {
      throw e;
    }
  }

  private void restart(ChangeArchive.Head at) {
    LOG.warn(
        "the changes after {} can no longer be archived, because the keyspace does not retain them; a full backup follows",
        ChangeArchive.timeOf(at.covered()));
    head = changes.restart(history.settled());
  }

  private void write(List<KeyRange> held) throws IOException {
    long target = history.settled();
    for (KeyRange range : held) {
      write(range, target);
    }
  }

  private void write(KeyRange range, long target) throws IOException {
    ChangeArchive.Head at = head;
    if (at == null) {
      return;
    }
    RangeProgress start =
        own.getOrDefault(range, RangeProgress.startingAt(range, at.covered())).from(at.covered());
    List<RangeSegment> parts = new ArrayList<>(start.parts());
    long covered = start.covered();
    boolean gone = false;
    try {
      while (covered < target && parts.size() < AHEAD_MAX) {
        covered =
            changes.write(
                range.level(), range.index(), covered, target, source(range, target), parts::add);
      }
    } catch (ProblemException e) {
      requireGone(e);
      gone = true;
    }
    own.put(range, new RangeProgress(range, start.after(), covered, gone, List.copyOf(parts)));
  }

  /// Appends what the holders of all ranges have stored, if this server has the lease. It sends no
  /// request unless there are such changes.
  public void join() {
    join(false);
  }

  /// @param evenIfIdle whether to record that nothing has changed
  private synchronized void join(boolean evenIfIdle) {
    ChangeArchive.Head at = head;
    if (turn == null || at == null || turn.isLost()) {
      return;
    }
    List<KeyRange> all = ranges.all();
    Collection<RangeProgress> furthest = furthest(at, all);
    if (furthest.stream()
        .anyMatch(progress -> progress.gone() && progress.covered() == at.covered())) {
      restart(at);
    } else if (furthest.size() == all.size()) {
      long last = covered(furthest);
      List<RangeSegment> parts =
          furthest.stream()
              .flatMap(progress -> progress.parts().stream())
              .filter(part -> part.after() < last)
              .toList();
      if (last > at.covered() && (evenIfIdle || !parts.isEmpty())) {
        head = changes.append(at, last, parts);
      }
    }
  }

  /// Returns the furthest progress that continues a head, for each range that has any.
  private Collection<RangeProgress> furthest(ChangeArchive.Head at, List<KeyRange> all) {
    Map<KeyRange, RangeProgress> furthest = new HashMap<>();
    Stream.concat(
            own.values().stream(),
            ranges.others(REPORTS).stream()
                .filter(report -> report.origin() == at.origin())
                .flatMap(report -> report.ranges().stream()))
        .filter(progress -> progress.continues(at.covered()))
        .forEach(progress ->
            furthest.merge(
                progress.range(),
                progress.from(at.covered()),
                BinaryOperator.maxBy(Comparator.comparingLong(RangeProgress::covered))));
    furthest.keySet().retainAll(Set.copyOf(all));
    return furthest.values();
  }

  private static long covered(Collection<RangeProgress> ranges) {
    return ranges.stream().mapToLong(RangeProgress::covered).min().orElseThrow();
  }

  public synchronized void release() {
    ExportWriter.Turn held = turn;
    turn = null;
    if (held != null) {
      held.close();
    }
  }
}
