package dev.pinfold.contentbackup;

import dev.pinfold.base.Interval;
import dev.pinfold.base.SteadyClock;
import dev.pinfold.contentbackup.ContentBackup.Backlog;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.PerRange;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/// Runs an [ExportFinder] for each range of this server, and one [ExportDispatcher] for all of
/// them. Two holders of a range can overlap, which at worst exports a pin twice.
///
/// Not thread-safe, except for [#backlog].
final class ExportPlanner {

  private static final long ROUND_MILLIS = 500;
  private static final int DAMAGED_MAX = 1_000;
  private static final Ranges.Topic<Report> TOPIC = new Ranges.Topic<>("content", Report.class);

  /// @param share the fraction of all pins that the backlog covers
  private record Report(Backlog backlog, double share) {}

  private final Services services;
  private final ContentArchive archive;
  private final Ranges ranges;
  private final PerRange<ExportFinder> finders;
  private final ExportDispatcher dispatcher;
  private final InstantSource timer;
  private final Interval damageChecks;
  private volatile Report own = new Report(Backlog.NONE, 0);
  private long roundDueAt;

  /// A remote store is polled less often while no pin can be exported.
  private long idleUntil = Long.MIN_VALUE;

  ExportPlanner(
      Services services,
      ContentArchive archive,
      ContentBackup.Settings settings,
      ExportSlots slots) {
    this.services = services;
    this.archive = archive;
    this.ranges = services.ranges();
    this.timer = SteadyClock.timer(services.clock());
    this.damageChecks = new Interval(services.clock(), Duration.ofSeconds(5));
    ExportQueue queue = new ExportQueue();
    this.finders =
        new PerRange<>(
            ranges,
            Duty.CONTENT_BACKUP,
            range -> new ExportFinder(services, archive, queue, range),
            finder -> queue.remove(finder.range()));
    this.dispatcher =
        new ExportDispatcher(
            services, archive, slots, queue, new ExportBatches(settings.backfillBytesPerSecond()));
    ranges.publish(TOPIC, () -> own);
  }

  /// Returns the backlog of all servers.
  Backlog backlog() {
    List<Report> reports = Stream.concat(Stream.of(own), ranges.others(TOPIC).stream()).toList();
    boolean unheld = reports.stream().mapToDouble(Report::share).sum() < 1;
    return reports.stream()
        .map(Report::backlog)
        .reduce(unheld ? Backlog.UNKNOWN : Backlog.NONE, Backlog::plus);
  }

  boolean step() {
    long now = timer.millis();
    if (now < idleUntil) {
      return false;
    }
    boolean more = finders.step(finder -> finder.followFeed(now));
    if (now >= roundDueAt) {
      roundDueAt = now + ROUND_MILLIS;
      round(List.copyOf(finders.refresh().values()), now);
    }
    Backlog backlog = own.backlog();
    boolean idle = !more && backlog.pins() == backlog.withoutExporter() && !backlog.scanning();
    idleUntil =
        idle && services.store().isShared()
            ? now + services.store().idlePollInterval().toMillis()
            : now;
    return more;
  }

  private void round(List<ExportFinder> held, long now) {
    if (!held.isEmpty() && damageChecks.take()) {
      List<Cid> damaged = archive.damaged(DAMAGED_MAX);
      held.forEach(finder -> finder.refresh(damaged, now));
    }
    held.forEach(finder -> finder.search(now));
    double share = held.stream().mapToDouble(finder -> finder.range().share()).sum();
    own = new Report(dispatcher.step(held, share, now), share);
  }
}
