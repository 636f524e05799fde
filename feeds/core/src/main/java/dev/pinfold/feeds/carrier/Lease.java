package dev.pinfold.feeds.carrier;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.feeds.RowJson;
import java.time.Duration;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Elects the server that runs a feed or dispatches webhooks, and publishes its status to the other
/// servers. Another server takes over when the lease record has not changed for the lease's
/// duration, so clocks need not be synchronized. Two holders can overlap.
///
/// Thread-safe.
///
/// @param <S> the status, which is stored as JSON
public final class Lease<S> {

  /// The duration of a lease, and the monotonic clock that measures it.
  public record Timing(Duration duration, LongSupplier nanoTime) {
    private static final Duration RENEWAL_MAX = Duration.ofSeconds(2);

    /// Returns a timing on the system's clock.
    public static Timing of(Duration duration) {
      return new Timing(duration, System::nanoTime);
    }

    long renewalNanos() {
      return Math.min(RENEWAL_MAX.toNanos(), duration.toNanos() / 10);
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

  /// Starts the name of a holder that yields to any other server.
  private static final String STANDBY = "standby-";

  /// @param holder empty after a release
  /// @param turn increases with each renewal
  record Stored<S>(String holder, long turn, S status) {}

  private final Supplier<byte @Nullable []> reader;
  private final Updater updater;
  private final Class<S> statusType;
  private final Timing timing;
  private String self = UUID.randomUUID().toString();
  private @Nullable Stored<S> seen;
  private long seenNanos;
  private long askedNanos;
  private boolean preempts;

  /// @param reader returns the lease record, or null
  public Lease(
      Supplier<byte @Nullable []> reader, Updater updater, Class<S> statusType, Timing timing) {
    this.reader = reader;
    this.updater = updater;
    this.statusType = statusType;
    this.timing = timing;
  }

  /// Treats the lease as free until this server has acquired it once.
  public synchronized void preempt() {
    preempts = true;
  }

  /// Sets whether this server yields the lease to any server that is not a standby.
  public synchronized void standBy(boolean standby) {
    if (standby != self.startsWith(STANDBY)) {
      release();
      self = standby ? STANDBY + self : self.substring(STANDBY.length());
    }
  }

  /// Acquires or renews the lease.
  ///
  /// @return null if this server holds it, otherwise the status published by the holder
  public synchronized @Nullable S claim(S status) {
    long now = timing.nanoTime().getAsLong();
    Stored<S> last = seen;
    if (last == null || last.holder().isEmpty() || now - askedNanos >= timing.renewalNanos()) {
      byte[] json = reader.get();
      last = json == null ? null : parse(json);
      if (last == null || preempts || isFree(last, now)) {
        last = replace(last, status);
      }
      preempts &= !last.holder().equals(self);
      seenNanos = last.equals(seen) ? seenNanos : now;
      askedNanos = now;
      seen = last;
    }
    return last.holder().equals(self) ? null : last.status();
  }

  /// Renews the lease if this server holds it.
  synchronized void keep(S status) {
    if (seen != null && seen.holder().equals(self)) {
      claim(status);
    }
  }

  private boolean isFree(Stored<S> stored, long now) {
    return stored.holder().isEmpty()
        || stored.holder().equals(self)
        || (stored.holder().startsWith(STANDBY) && !self.startsWith(STANDBY))
        || (stored.equals(seen) && now - seenNanos >= timing.duration().toNanos());
  }

  /// Lets another server take over immediately.
  public synchronized void release() {
    if (seen != null && seen.holder().equals(self)) {
      byte[] free = RowJson.write(new Stored<>("", seen.turn() + 1, seen.status()));
      updater.update(json -> json == null || parse(json).holder().equals(self) ? free : json);
      seen = null;
    }
  }

  private Stored<S> replace(@Nullable Stored<S> old, S status) {
    byte[] next = RowJson.write(new Stored<>(self, old == null ? 0 : old.turn() + 1, status));
    return parse(updater.update(json -> json == null || parse(json).equals(old) ? next : json));
  }

  private Stored<S> parse(byte[] json) {
    JsonNode stored = RowJson.read(json, JsonNode.class);
    return new Stored<>(
        stored.path("holder").asText(),
        stored.path("turn").asLong(),
        RowJson.MAPPER.convertValue(stored.path("status"), statusType));
  }
}
