package dev.pinfold.feeds.carrier;

import dev.pinfold.feeds.RowJson;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Elects the server that runs a feed, and publishes the feed's status to the other servers.
/// Another server takes over when the lease record has not changed for 30 seconds, so clocks need
/// not be synchronized.
///
/// Safe for use by many threads.
final class Lease {
  private static final String KIND = "leases";
  private static final Duration RENEW = Duration.ofSeconds(2);
  private static final Duration LASTS = Duration.ofSeconds(30);

  /// @param holder empty if it was given back
  /// @param turn grows with each renewal
  record Stored(String holder, long turn, FeedStatus status) {}

  private final Notes notes;
  private final String self = UUID.randomUUID().toString();
  private @Nullable Stored seen;
  private long seenNanos;
  private long askedNanos;
  private boolean preempts;

  Lease(Notes notes) {
    this.notes = notes;
  }

  /// Treats the lease as free until this server has acquired it once.
  synchronized void preempt() {
    preempts = true;
  }

  /// Acquires or renews the lease.
  ///
  /// @return null if this server holds it, otherwise the status published by the holder
  synchronized @Nullable FeedStatus claim(FeedStatus status) {
    long now = System.nanoTime();
    Stored last = seen;
    if (last == null || now - askedNanos >= RENEW.toNanos()) {
      last = parse(notes.get(KIND));
      if (last == null || preempts || isFree(last, now)) {
        last = replace(last, self, status);
      }
      preempts &= !last.holder().equals(self);
      seenNanos = last.equals(seen) ? seenNanos : now;
      askedNanos = now;
      seen = last;
    }
    return last.holder().equals(self) ? null : last.status();
  }

  /// Renews it, if it is this server's.
  synchronized void keep(FeedStatus status) {
    if (seen != null && seen.holder().equals(self)) {
      claim(status);
    }
  }

  private boolean isFree(Stored stored, long now) {
    return stored.holder().isEmpty()
        || stored.holder().equals(self)
        || (stored.equals(seen) && now - seenNanos >= LASTS.toNanos());
  }

  /// Lets another server take it at once.
  synchronized void release() {
    if (seen != null && seen.holder().equals(self)) {
      seen = replace(seen, "", seen.status());
    }
  }

  private Stored replace(@Nullable Stored was, String holder, FeedStatus status) {
    byte[] next = RowJson.write(new Stored(holder, was == null ? 0 : was.turn() + 1, status));
    return RowJson.read(
        notes.update(KIND, json -> json == null || Objects.equals(parse(json), was) ? next : json),
        Stored.class);
  }

  private static @Nullable Stored parse(byte @Nullable [] json) {
    return json == null ? null : RowJson.read(json, Stored.class);
  }
}
