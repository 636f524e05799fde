package dev.pinfold.pins.background;

import dev.pinfold.base.Interval;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.records.RoutineWrites;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Elects the one server that runs a task. Another server takes over when it has seen the lease's
/// record unchanged for a whole term on its monotonic timer, so clocks need not be synchronized.
/// Two holders can overlap, and no task's safety may depend on its lease.
///
/// Thread-safe.
///
/// @param <R> the stored record, which can also publish the holder's state
public final class Lease<R extends Lease.Held> {

  /// The record of a lease.
  public interface Held {
    /// Returns the name of the holder; empty if the lease is free.
    String holder();
  }

  /// The storage of the record.
  public interface Slot<R> {
    @Nullable R get();

    /// Changes the record atomically, and returns the new one.
    @Nullable R update(UnaryOperator<@Nullable R> change);
  }

  /// Computes the record that a holder writes.
  public interface Renewal<R> {
    /// Returns a record that differs from `stored`, for example by a counter.
    R next(String holder, @Nullable R stored);
  }

  /// The result of a claim.
  public enum Claim {
    DENIED,
    /// Another server may have run the task since this one's last claim.
    ACQUIRED,
    KEPT
  }

  /// The record of a lease that publishes nothing.
  ///
  /// @param renewed by the holder's wall clock; servers of release 1.0.0 compare it with theirs
  public record Plain(String server, Instant renewed) implements Held {
    @Override
    public String holder() {
      return server;
    }
  }

  private static final RecordTable<Plain> PLAIN =
      RecordTable.of(RecordKind.RECONCILER_LEASE, Plain.class);

  private final Slot<R> slot;
  private final String self;
  private final Renewal<R> renewal;
  private final Interval unchanged;
  private final Interval renewals;
  private @Nullable R seen;
  private boolean held;
  private boolean preempts;

  /// @param self the name of this holder
  public Lease(Slot<R> slot, String self, Renewal<R> renewal, InstantSource clock, Duration term) {
    this.slot = slot;
    this.self = self;
    this.renewal = renewal;
    this.unchanged = new Interval(clock, term);
    this.renewals = new Interval(clock, term.dividedBy(3));
  }

  /// Creates a lease that publishes nothing.
  public static Lease<Plain> of(Registry registry, String id, InstantSource clock, Duration term) {
    return new Lease<>(
        slot(PLAIN, registry, id),
        UUID.randomUUID().toString(),
        (holder, _) -> new Plain(holder, Instant.ofEpochMilli(clock.millis())),
        clock,
        term);
  }

  /// Returns the slot of a registry record.
  public static <R extends Record> Slot<R> slot(
      RecordTable<R> table, Registry registry, String id) {
    return new Slot<>() {
      @Override
      public @Nullable R get() {
        return table.get(registry, id);
      }

      @Override
      public @Nullable R update(UnaryOperator<@Nullable R> change) {
        return table.update(registry, id, change);
      }
    };
  }

  /// Treats the next record that this server reads as expired, so that a failover does not wait.
  public synchronized Lease<R> preempt() {
    preempts = true;
    return this;
  }

  /// Reads the record without claiming the lease.
  public synchronized @Nullable R observe() {
    note(slot.get());
    if (preempts) {
      unchanged.expire();
      preempts = false;
    }
    return seen;
  }

  private void note(@Nullable R stored) {
    if (!Objects.equals(stored, seen)) {
      seen = stored;
      unchanged.restart();
    }
    held &= isOwn();
  }

  private boolean isOwn() {
    return seen != null && seen.holder().equals(self);
  }

  /// Returns the record as of the last read or write.
  public synchronized @Nullable R last() {
    return seen;
  }

  /// Acquires the lease if it is free, or renews it if that is due.
  public synchronized Claim claim() {

    R stored = observe();
    boolean free = stored == null || stored.holder().isEmpty() || unchanged.isDue();
    if (isOwn() ? renewals.isDue() : free) {
      write(self);
    }
    Claim claim = held ? Claim.KEPT : Claim.ACQUIRED;
    held = isOwn();
    return held ? claim : Claim.DENIED;
  }

  /// Renews the lease now if this server holds it, to publish its state.
  public synchronized void publish() {
    if (held) {
      write(self);
    }
  }

  /// Lets another server take over immediately.
  public synchronized void release() {
    if (held) {
      write("");
    }
  }

  private void write(String holder) {
    R expected = seen;
    R next = renewal.next(holder, expected);
    RoutineWrites.run(
        () -> note(slot.update(stored -> Objects.equals(stored, expected) ? next : stored)));
    renewals.restart();
  }
}
