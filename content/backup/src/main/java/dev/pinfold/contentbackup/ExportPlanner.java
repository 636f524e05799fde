package dev.pinfold.contentbackup;

import dev.pinfold.base.SteadyClock;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.pins.background.Lease;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Runs the [ExportFinder] and the [ExportDispatcher] while this server has the lease. A starting
/// server takes it at once. Two holders can overlap, which at worst exports a pin twice.
///
/// Not thread-safe, except for [#backlog].
final class ExportPlanner {
  private static final long ROUND_MILLIS = 500;

  private record Term(ExportFinder finder, ExportDispatcher dispatcher) {}

  private final Services services;
  private final ContentArchive archive;
  private final ContentBackup.Settings settings;
  private final ExportSlots slots;
  private final Lease<PlannerRecord> lease;
  private final InstantSource timer;
  private volatile ContentBackup.Backlog backlog = PlannerRecord.NONE.backlog();
  private long writes;
  private @Nullable Term term;

  private long roundDueAt;

  /// A remote store is polled less often while no pin is waiting.
  private long idleUntil = Long.MIN_VALUE;

  ExportPlanner(
      Services services,
      ContentArchive archive,
      ContentBackup.Settings settings,
      ExportSlots slots) {
    this.services = services;
    this.archive = archive;
    this.settings = settings;
    this.slots = slots;
    this.timer = SteadyClock.timer(services.clock());
    this.lease =
        new Lease<>(
                Lease.slot(PlannerRecord.TABLE, services.registry(), "planner"),
                UUID.randomUUID().toString(),
                this::renew,
                services.clock(),
                Duration.ofSeconds(30))
            .preempt();
  }

  ContentBackup.Backlog backlog() {
    return backlog;
  }

  private PlannerRecord renew(String holder, @Nullable PlannerRecord stored) {
    PlannerRecord last = Objects.requireNonNullElse(stored, PlannerRecord.NONE);
    String stamp = holder + "/" + ++writes;
    return term != null && last.holder().equals(holder)
        ? PlannerRecord.of(stamp, term.finder().progress(), backlog)
        : PlannerRecord.of(stamp, last.progress(), last.backlog());
  }

  boolean step() {
    long now = timer.millis();
    if (now < idleUntil) {
      return false;
    }
    boolean more = advance(now);
    boolean idle = !more && (term == null || (backlog.pins() == 0 && !backlog.scanning()));
    idleUntil =
        idle && services.store().isShared()
            ? now + services.store().idlePollInterval().toMillis()
            : now;
    return more;
  }

  private boolean advance(long now) {
    Lease.Claim claim = lease.claim();
    PlannerRecord stored = Objects.requireNonNullElse(lease.last(), PlannerRecord.NONE);
    if (claim != Lease.Claim.KEPT) {
      term = null;
      backlog = stored.backlog();
    }
    if (claim == Lease.Claim.DENIED) {
      return false;
    }
    Term current = term == null ? begin(stored) : term;
    term = current;
    boolean more = current.finder().followFeed(now);
    if (now >= roundDueAt) {
      roundDueAt = now + ROUND_MILLIS;
      current.finder().search(now);
      backlog = current.dispatcher().step(now);
      if (!backlog.equals(stored.backlog())) {
        lease.publish();
      }
    }
    return more;
  }

  private Term begin(PlannerRecord stored) {
    ExportQueue queue = new ExportQueue();
    ExportFinder finder = new ExportFinder(services, archive, queue, stored.progress());
    return new Term(
        finder,
        new ExportDispatcher(
            services,
            archive,
            slots,
            queue,
            finder,
            new ExportBatches(settings.backfillBytesPerSecond()),
            backlog.progressed()));
  }
}
