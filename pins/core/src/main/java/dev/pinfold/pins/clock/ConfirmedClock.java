package dev.pinfold.pins.clock;

import dev.pinfold.base.DurationText;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.base.SteadyClock.Reading;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.records.RoutineWrites;
import java.lang.System.Logger;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The only source of the time by which a server expires or prunes data.
///
/// The wall clock is confirmed while it agrees with the last confirmed time plus the monotonic time
/// since. The store keeps the last confirmed time, so a downtime looks like a jump, and both leave
/// a *gap*. The new time is confirmed by an operator, by another server's stored time, or by clocks
/// that show it and have been steady for as long as the gap, up to [#STEADY_MAX]. Those are the
/// server's own clock and the agents' clocks. An agent on the server's machine jumps with it, and
/// therefore confirms nothing early.
///
/// Thread-safe.
public final class ConfirmedClock {

  /// The longest period for which a clock must be steady.
  public static final Duration STEADY_MAX = Duration.ofHours(24);

  /// A clock that differs by less may just be unsynchronized, and does not contradict.
  private static final Duration CONTRADICTION = Duration.ofHours(1);

  private static final Duration SAVE_INTERVAL = SteadyClock.TOLERANCE.dividedBy(3);
  private static final Duration LOAD_INTERVAL = Duration.ofSeconds(1);
  private static final String ID = "clock";

  /// The witness name of the stored time. No peer has an empty ID.
  private static final String OTHER_SERVER = "";

  private static final Logger LOG = System.getLogger(ConfirmedClock.class.getName());

  /// The state of the clock.
  ///
  /// @param expected the last confirmed time plus the monotonic time since
  /// @param remaining the time until the server's own steady clock confirms `time`
  /// @param contradicted whether other clocks prevent that
  public record Status(
      Instant time, boolean confirmed, Instant expected, Duration remaining, boolean contradicted) {

    /// Returns the message of the alert for an unconfirmed clock.
    public String message() {
      return ("the clock shows %s, %s. Nothing expires or is pruned %s. Correct the clock, or see"
              + " \"pinfold confirm-clock\"")
          .formatted(
              time.truncatedTo(ChronoUnit.SECONDS),
              SteadyClock.agree(expected, time)
                  ? "after a jump back and another one ahead"
                  : "but %s was expected, after a jump or a downtime"
                      .formatted(expected.truncatedTo(ChronoUnit.SECONDS)),
              contradicted
                  ? "while the clocks of agents or other servers contradict it"
                  : "for up to " + DurationText.print(remaining.truncatedTo(ChronoUnit.SECONDS)));
    }
  }

  /// The stored part of the state. The fields of the same names describe it.
  private record Saved(Instant time, Duration advance, Duration setback) {}

  private static final RecordTable<Saved> TABLE = RecordTable.of(RecordKind.SERVER, Saved.class);

  private final Registry registry;
  private final SteadyClock clock;
  private final Duration pollPeriod;

  /// The last reading of each other clock, with this server's monotonic time of its arrival.
  private final Map<String, Reading> witnesses = new HashMap<>();

  private Reading confirmed;
  private boolean suspended;

  /// How far the confirmed time is ahead by the jumps that only this server's own steady clock has
  /// confirmed.
  private Duration advance = Duration.ZERO;

  /// The part of the [#advance] that a jump backwards has undone. That may have been a correction,
  /// so a return to the confirmed time leaves this gap.
  private Duration setback = Duration.ZERO;

  /// The [#advance] that another server has stored, which applies to the time that it confirms.
  private Duration otherAdvance = Duration.ZERO;

  /// The stored time as this server last read or wrote it.
  private @Nullable Instant stored;

  private Duration loadDue = Duration.ZERO;
  private volatile Duration saveDue = Duration.ZERO;

  /// Reads the last confirmed time from the store.
  ///
  /// @param lastActivity replaces that time in a store of an earlier release; the epoch if unknown
  /// @param pollPeriod the time within which every live agent sends a heartbeat
  public ConfirmedClock(
      Registry registry, InstantSource wall, Instant lastActivity, Duration pollPeriod) {
    this.registry = registry;
    this.pollPeriod = pollPeriod;
    Saved saved = load();
    if (saved != null) {
      this.stored = saved.time();
      this.advance = saved.advance();
      this.setback = saved.setback();
    }
    this.clock = new SteadyClock(wall);
    Instant otherwise = lastActivity.equals(Instant.EPOCH) ? wall.instant() : lastActivity;
    this.confirmed =
        new Reading(Objects.requireNonNullElse(stored, otherwise), Duration.ZERO, Duration.ZERO);
  }

  /// Returns the current time, or null while it is unconfirmed. In that state it reads the store.
  public @Nullable Instant now() {
    Status status = status();
    if (!status.confirmed() && isLoadDue()) {
      noteStored(load());
      status = status();
    }
    return status.confirmed() ? status.time() : null;
  }

  public boolean isConfirmed() {
    return now() != null;
  }

  /// Returns whether a deadline is known to have passed.
  public boolean hasPassed(Instant deadline) {
    Instant now = now();
    return now != null && !deadline.isAfter(now);
  }

  /// Returns the clock from which to compute a new expiry time. It ignores an unconfirmed jump
  /// backwards, whose correction would otherwise expire the data early.
  public Clock forDeadlines() {
    InstantSource latest =
        () -> {
          Status status = status();
          return status.confirmed()
              ? status.time()
              : Collections.max(List.of(status.time(), status.expected()));
        };
    return latest.withZone(ZoneOffset.UTC);
  }

  /// Records the clock reading in an agent's heartbeat.
  ///
  /// @param steady the time for which the agent's clock has run without a jump
  public synchronized void witness(String peer, Instant time, Duration steady) {
    if (!status().confirmed()) {
      witnesses.put(peer, new Reading(time, clock.read().elapsed(), steady));
    }
  }

  /// Confirms the clock on an operator's word, also for the other servers that agree with it.
  ///
  /// @throws ProblemException `clock_differs` if this server's clock does not show `time`
  public void confirm(Instant time) {
    Reading now = clock.read();
    if (!SteadyClock.agree(time, now.time())) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.CLOCK_DIFFERS,
                  "the server's clock does not show the time to confirm: correct the clock, or"
                      + " repeat the command")
              .with("server_time", now.time()));
    }
    save(new Saved(now.time(), Duration.ZERO, Duration.ZERO));
    synchronized (this) {
      accept(now, false);
    }
  }

  private void accept(Reading now, boolean bySteadyClock) {
    Duration ahead = advance.plus(Duration.between(confirmed.projectTo(now), now.time()));
    advance = bySteadyClock && ahead.isPositive() ? ahead : Duration.ZERO;
    confirmed = now;
    setback = Duration.ZERO;
  }

  /// Stores the confirmed time periodically, as a step of the housekeeping.
  ///
  /// @return false, because there is never more to do
  public boolean step() {
    Instant now = now();
    Duration elapsed = clock.read().elapsed();
    if (now == null) {
      saveSetback();
    } else if (elapsed.compareTo(saveDue) >= 0) {
      RoutineWrites.run(() -> save(snapshot(now)));
      saveDue = elapsed.plus(SAVE_INTERVAL);
    }
    return false;
  }

  private synchronized Saved snapshot(Instant time) {
    return new Saved(time, advance, setback);
  }

  /// Adds a setback to the stored time, unless another server has confirmed a later one.
  private void saveSetback() {
    Instant time;
    synchronized (this) {
      time = setback.isPositive() ? stored : null;
    }
    Saved old = time == null ? null : load();
    if (old != null && old.time().equals(time) && old.setback().isZero()) {
      Saved next = snapshot(old.time());
      TABLE.update(registry, ID, record -> old.equals(record) ? next : record);
    }
  }

  /// Returns the current state, without reading the store.
  public synchronized Status status() {
    Reading now = clock.read();
    Instant expected = confirmed.projectTo(now);
    boolean agrees = SteadyClock.agree(expected, now.time());
    Duration gap = agrees ? setback : Duration.between(expected, now.time()).abs();
    if (gap.isPositive()) {
      if (!agrees && now.time().isBefore(expected)) {
        setback = Collections.min(List.of(gap, advance));
      }
      Duration required = Collections.min(List.of(gap, STEADY_MAX));
      Duration remaining = required.minus(now.steady());
      boolean contradicted = isContradicted(now);
      boolean witnessed = isWitnessed(now, required);
      if (!witnessed && (remaining.isPositive() || contradicted)) {
        Status status =
            new Status(
                now.time(),
                false,
                expected,
                remaining.isPositive() ? remaining : Duration.ZERO,
                contradicted);
        if (!suspended) {
          LOG.log(Logger.Level.WARNING, status.message());
          suspended = true;
        }
        return status;
      }
      accept(now, !witnessed);
      if (isConfirmedByServer(now)) {
        advance = otherAdvance;
      }
    }
    if (suspended) {
      LOG.log(Logger.Level.INFO, "the clock is confirmed; expiry and pruning resume");
      suspended = false;
      witnesses.clear();
      saveDue = Duration.ZERO;
    }
    return new Status(now.time(), true, now.time(), Duration.ZERO, false);
  }

  /// A time that another server stored before this clock's last jump does not count, because that
  /// server's clock may have been corrected since.
  private boolean isConfirmedByServer(Reading now) {
    Reading server = witnesses.get(OTHER_SERVER);
    return server != null
        && server.elapsed().compareTo(now.elapsed().minus(now.steady())) >= 0
        && SteadyClock.agree(server.projectTo(now), now.time());
  }

  /// Waits for the reports of all live agents, so that the first one does not decide alone.
  private boolean isWitnessed(Reading now, Duration required) {
    Predicate<Reading> agrees = other -> SteadyClock.agree(other.projectTo(now), now.time());
    return isConfirmedByServer(now)
        || (now.steady().compareTo(pollPeriod) >= 0
            && count(agrees.and(other -> other.steady().compareTo(required) >= 0))
                > count(agrees.negate()));
  }

  /// Returns whether at least half of the other clocks are far from this server's.
  private boolean isContradicted(Reading now) {
    long far =
        count(other ->
            Duration.between(other.projectTo(now), now.time()).abs().compareTo(CONTRADICTION) > 0);
    return far > 0 && 2 * far >= witnesses.size();
  }

  private long count(Predicate<Reading> condition) {
    return witnesses.values().stream().filter(condition).count();
  }

  private synchronized boolean isLoadDue() {
    Duration elapsed = clock.read().elapsed();
    boolean due = elapsed.compareTo(loadDue) >= 0;
    loadDue = due ? elapsed.plus(LOAD_INTERVAL) : loadDue;
    return due;
  }

  /// A stored time that has changed is a recent reading of another server's confirmed clock.
  private synchronized void noteStored(@Nullable Saved saved) {
    Instant time = saved == null ? null : saved.time();
    if (saved != null && !saved.time().equals(stored)) {
      otherAdvance = saved.advance();
      witness(OTHER_SERVER, saved.time(), Duration.ZERO);
    }
    stored = time;
  }

  private @Nullable Saved load() {
    return TABLE.get(registry, ID);
  }

  private void save(Saved saved) {
    synchronized (this) {
      stored = saved.time().truncatedTo(ChronoUnit.MILLIS);
    }
    TABLE.put(registry, ID, saved);
  }
}
