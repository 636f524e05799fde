package dev.pinfold.contentbackup;

import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.pins.service.Services;
import org.jspecify.annotations.Nullable;

/// Runs the [ExportFinder] and the [ExportDispatcher] while this server has the [PlannerLease].
///
/// Not thread-safe, except for [#backlog].
final class ExportPlanner {
  private static final long ROUND_MILLIS = 500;

  /// A longer time between two steps is taken for a jump of the clock.
  private static final long STEP_MILLIS_MAX = 30_000;

  private record Term(ExportFinder finder, ExportDispatcher dispatcher) {}

  private final Services services;
  private final ContentArchive archive;
  private final ContentBackup.Settings settings;
  private final ExportSlots slots;
  private final PlannerLease lease;
  private @Nullable Term term;
  private long lastClock;

  /// A monotonic time in milliseconds.
  private long now;
  private long roundDueAt;

  ExportPlanner(
      Services services,
      ContentArchive archive,
      ContentBackup.Settings settings,
      ExportSlots slots) {
    this.services = services;
    this.archive = archive;
    this.settings = settings;
    this.slots = slots;
    this.lease = new PlannerLease(services.registry());
  }

  ContentBackup.Backlog backlog() {
    return lease.backlog();
  }

  boolean step() {
    long clock = services.clock().millis();
    now += Math.clamp(clock - lastClock, 0, STEP_MILLIS_MAX);
    lastClock = clock;
    PlannerLease.Claim claim = lease.claim(now);
    if (claim != PlannerLease.Claim.KEPT) {
      term = null;
    }
    if (claim == PlannerLease.Claim.DENIED) {
      return false;
    }
    Term current = term == null ? begin() : term;
    term = current;
    boolean more = current.finder().followFeed(now);
    if (now >= roundDueAt) {
      roundDueAt = now + ROUND_MILLIS;
      current.finder().search(now);
      ContentBackup.Backlog backlog = current.dispatcher().step(now);
      lease.publish(current.finder().progress(), backlog, now);
    }
    return more;
  }

  private Term begin() {
    ExportQueue queue = new ExportQueue();
    ExportFinder finder = new ExportFinder(services, archive, queue, lease.progress());
    return new Term(
        finder,
        new ExportDispatcher(
            services,
            archive,
            slots,
            queue,
            finder,
            new ExportBatches(settings.backfillBytesPerSecond()),
            lease.backlog().progressed()));
  }
}
