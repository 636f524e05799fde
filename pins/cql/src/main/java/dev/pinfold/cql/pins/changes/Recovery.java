package dev.pinfold.cql.pins.changes;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.Statement;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.cql.pins.counts.CountDeltas;
import dev.pinfold.cql.pins.counts.Counts;
import dev.pinfold.cql.pins.rows.History;
import dev.pinfold.cql.pins.rows.PinRows;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.cql.pins.writers.Writers;
import dev.pinfold.cql.session.Cql;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinEvent;
import java.lang.System.Logger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Completes the open changes of dead writers: it makes each outcome final and writes the secondary
/// data.
///
/// List entries need no recovery, because new ones were inserted before the decision and readers
/// detect stale ones. Recovery runs on one thread.
public final class Recovery implements AutoCloseable {

  private static final Logger LOG = System.getLogger(Recovery.class.getName());
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /// Older changes are not fenced, because the markers of schema 1 expire after three days. None of
  /// their statements can still be in flight.
  private static final long FENCED_MICROS = 2L * 24 * 3_600_000_000L;

  private final Cql cql;
  private final Writers writers;
  private final Numbers numbers;
  private final FeedReader feed;
  private final ChangeLog log;
  private final Fence fence;
  private final History history;
  private final Counts counts;
  private final Events events;
  private final PreparedStatement intents;
  private final PeriodicTask task = new PeriodicTask("cql-recovery", this::step, PAUSE);

  public Recovery(
      Cql cql,
      Writers writers,
      Numbers numbers,
      FeedReader feed,
      ChangeLog log,
      Fence fence,
      History history,
      Counts counts,
      Events events) {
    this.cql = cql;
    this.writers = writers;
    this.numbers = numbers;
    this.feed = feed;
    this.log = log;
    this.fence = fence;
    this.history = history;
    this.counts = counts;
    this.events = events;
    this.intents =
        cql.prepare(
            "SELECT number, cid, at, events, state FROM feed"
                + " WHERE writer = ? AND segment = ? AND number >= ?");
  }

  /// Starts to look for dead writers in the background.
  public void start() {
    task.startAfter(PAUSE);
  }

  private Duration step() {
    recoverAll();
    return PAUSE;
  }

  /// Takes over all writers with expired leases.
  ///
  /// @throws ProblemException `store_unavailable` and the like; the rest is done next time
  public void recoverAll() {
    for (int dead : writers.expired()) {
      if (writers.takeOver(dead)) {
        long from = writers.horizon(dead);
        long above = from;
        for (FeedSegment segment : feed.segments(dead, from)) {
          List<Integer> lanes = segment.series().lanes(FeedSegment.Index.PINS, KeyRange.ALL);
          for (int lane : lanes) {
            above = Math.max(above, recover(dead, segment, lane, from, true) + 1);
          }
          for (int lane : segment.series().lanes(FeedSegment.Index.OWNERS, KeyRange.ALL)) {
            above =
                lanes.contains(lane)
                    ? above
                    : Math.max(above, recover(dead, segment, lane, from, false) + 1);
          }
        }

        writers.recovered(dead, above);
        LOG.log(Logger.Level.INFO, "recovered dead writer {0}", dead);
      }
    }
  }

  /// @param original false for a lane of copies, which only need their marks
  /// @return the greatest number found
  private long recover(int dead, FeedSegment segment, int lane, long from, boolean original) {
    long last = from;
    for (Row row : cql.rows(intents.bind(lane, segment.start(), segment.key(from, 0)))) {
      if (task.isStopped()) {
        throw new ProblemException(
            Problem.of(Problem.Kind.CANCELLED, ErrorCodes.STORE_CLOSED, "The store is closed."));
      }
      long key = row.getLong("number");
      if (segment.writer(key) != dead) {
        continue;
      }
      long number = segment.number(key);
      last = Math.max(last, number);
      if (LaneReader.isChange(row)) {
        Cid cid = PinRows.cid(row);
        if (!applied(cid, number)) {
          cql.write(List.of(log.voids(segment, lane, key)));
        } else if (original) {
          derive(
              dead,
              cid,
              number,
              row.getInstant("at"),
              FeedPayload.decode(row.getByteBuffer("events")).events());
        }
      }
    }

    return last;
  }

  private boolean applied(Cid cid, long number) {
    if (number > numbers.moment() - FENCED_MICROS) {
      return fence.applied(cid, number);
    }
    return history.before(cid, number) != null || history.now(cid).number() == number;
  }

  private void derive(
      int dead, Cid cid, long number, @Nullable Instant at, List<PinEvent> happened) {
    Stored before = history.before(cid, number);
    Stored result = before == null ? null : after(cid, number);
    if (before == null || result == null) {
      LOG.log(
          Logger.Level.WARNING,
          "a recovered change of {0} may not be counted, because its former state is missing; run"
              + " \"pinfold cql check --repair\"",
          cid);
    } else {
      Pin after = result.pin();
      // A command sets the pin's update time, and an installed pin keeps that of its source.
      boolean installed = after != null && !after.updated().equals(at);
      counts.recover(dead, number, CountDeltas.of(before.pin(), after, installed ? null : at));
    }
    List<Statement<?>> writes = new ArrayList<>(events.writes(cid, number, happened));
    cql.write(writes);
  }

  /// The state of the pin after a change: the former state of the next change, or the present one.
  /// Returns null if that former state is missing.
  private @Nullable Stored after(Cid cid, long number) {
    Stored now = history.now(cid);
    Stored after = now.number() <= number ? now : history.beforeNext(cid, number);
    return after == null || after.number() > number ? null : after;
  }

  @Override
  public void close() {
    task.finish();
  }
}
