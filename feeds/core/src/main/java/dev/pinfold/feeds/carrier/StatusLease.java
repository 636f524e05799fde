package dev.pinfold.feeds.carrier;

import dev.pinfold.base.Interval;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.pins.background.Lease;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A [Lease] through which the server that runs a feed publishes its status to the other servers.
/// It accesses the record at most every two seconds.
///
/// Thread-safe.
///
/// @param <S> the status, which is stored as JSON
public final class StatusLease<S> {

  /// The duration of a lease, and the monotonic clock that measures it.
  public record Timing(Duration duration, LongSupplier nanoTime) {
    private static final Duration RENEWAL_MAX = Duration.ofSeconds(2);

    /// Returns a timing on the system's clock.
    public static Timing of(Duration duration) {
      return new Timing(duration, System::nanoTime);
    }

    Duration renewal() {
      return Collections.min(List.of(RENEWAL_MAX, duration.dividedBy(10)));
    }

    InstantSource clock() {
      return new Timer(nanoTime);
    }
  }

  /// Changes the lease record atomically, and returns the new record.
  @FunctionalInterface
  public interface Updater {
    byte[] update(Change change);
  }

  /// Computes the new lease record from the stored one, or from null if no lease is stored.
  @FunctionalInterface
  public interface Change {
    byte[] apply(byte @Nullable [] stored);
  }

  private record Timer(LongSupplier nanos) implements InstantSource, SteadyClock.Monotonic {
    @Override
    public Instant instant() {
      return Instant.EPOCH;
    }

    @Override
    public long nanoTime() {
      return nanos.getAsLong();
    }
  }

  /// The record of the lease.
  ///
  /// @param turn increases with each renewal
  public record Stored<S>(String holder, long turn, S status) implements Lease.Held {}

  private final Supplier<byte @Nullable []> reader;
  private final Updater updater;
  private final RecordTable<Stored<S>> table;
  private final Timing timing;
  private final Interval accesses;
  private final Lease<Stored<S>> lease;
  private boolean held;
  private @Nullable S own;

  /// @param reader returns the lease record, or null
  /// @param table defines its format
  public StatusLease(
      Supplier<byte @Nullable []> reader,
      Updater updater,
      RecordTable<Stored<S>> table,
      Timing timing) {
    this.reader = reader;
    this.updater = updater;
    this.table = table;
    this.timing = timing;
    this.accesses = new Interval(timing.clock(), timing.renewal());
    this.lease = create();
  }

  private Lease<Stored<S>> create() {
    Lease.Slot<Stored<S>> slot =
        new Lease.Slot<>() {
          @Override
          public @Nullable Stored<S> get() {
            return parse(reader.get());
          }

          @Override
          public @Nullable Stored<S> update(UnaryOperator<@Nullable Stored<S>> change) {
            return parse(
                updater.update(json -> {
                  Stored<S> next = change.apply(parse(json));
                  return table.encode(
                      next == null ? new Stored<>("", 0, Objects.requireNonNull(own)) : next);
                }));
          }
        };
    return new Lease<>(
        slot,
        UUID.randomUUID().toString(),
        (holder, old) ->
            new Stored<>(holder, old == null ? 0 : old.turn() + 1, Objects.requireNonNull(own)),
        timing.clock(),
        timing.duration());
  }

  /// Lets the next claim succeed without waiting for the holder to time out.
  public synchronized void preempt() {
    lease.preempt();
  }

  /// Acquires or renews the lease.
  ///
  /// @return null if this server holds it, otherwise the status published by the holder
  public synchronized @Nullable S claim(S status) {
    own = status;
    Stored<S> last = lease.last();
    if (last == null || last.holder().isEmpty() || accesses.isDue()) {
      held = lease.claim() != Lease.Claim.DENIED;
      if (held && !Objects.requireNonNull(lease.last()).status().equals(status)) {
        lease.publish();
      }
      accesses.restart();
    }
    return held ? null : Objects.requireNonNull(lease.last()).status();
  }

  /// Releases the lease, and returns the status that its holder has published, or else `status`.
  synchronized S observe(S status) {
    release();
    if (accesses.isDue()) {
      lease.observe();
      accesses.restart();
    }
    Stored<S> last = lease.last();
    return last == null ? status : last.status();
  }

  /// Renews the lease if this server holds it.
  synchronized void keep(S status) {
    if (held) {
      claim(status);
    }
  }

  /// Lets another server take over immediately.
  public synchronized void release() {
    lease.release();
    held = false;
  }

  private @Nullable Stored<S> parse(byte @Nullable [] json) {
    return json == null ? null : table.decode(json);
  }
}
