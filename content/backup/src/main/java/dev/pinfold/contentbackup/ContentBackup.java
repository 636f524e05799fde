package dev.pinfold.contentbackup;

import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.PerRange;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.work.BackupTransfers;
import java.io.InputStream;
import java.time.Instant;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Thread-safe. It starts no thread, and one thread calls [#step].
public final class ContentBackup implements AutoCloseable {
  /// The configuration of exports and restores.
  ///
  /// @param backfillBytesPerSecond the average rate for pins that were stored earlier; 0 for no
  ///   limit
  /// @param operator the owner whose requests restore any content, whoever has had it
  public record Settings(long backfillBytesPerSecond, String operator) {}

  /// The pins that have a replica and are not backed up. All servers report the same numbers.
  ///
  /// @param pins the waiting pins, without the unverifiable ones
  /// @param oldest when the oldest waiting pin was found, or null
  /// @param progressed the last time at which a pin was stored, a large export was running, or the
  ///   backfill waited for its rate limit; null if never
  /// @param scanning whether some pins have yet to be examined, so that the numbers are lower
  ///   bounds
  /// @param withoutExporter the waiting pins whose holders are all down or cannot export
  /// @param unverifiable the pins with a hash function, codec or block size that the backup does
  ///   not support
  /// @param lastError the last failure of a pin that is still not backed up, or null
  /// @param writeError a failure of the target that keeps a pin waiting, or null
  /// @param unverifiableReason one unverifiable pin with the reason, or null
  public record Backlog(
      long pins,
      long bytes,
      @Nullable Instant oldest,
      @Nullable Instant progressed,
      boolean scanning,
      long withoutExporter,
      long unverifiable,
      @Nullable String lastError,
      @Nullable String writeError,
      @Nullable String unverifiableReason) {

    static final Backlog NONE = new Backlog(0, 0, null, null, false, 0, 0, null, null, null);

    /// The backlog of pins that no server has examined yet.
    static final Backlog UNKNOWN = new Backlog(0, 0, null, null, true, 0, 0, null, null, null);

    /// Adds the backlog of another server. The one with the oldest pin determines the progress.
    Backlog plus(Backlog other) {
      boolean older =
          oldest == null
              ? other.oldest == null && progressed != null
              : other.oldest == null || oldest.isBefore(other.oldest);
      return new Backlog(
          pins + other.pins,
          bytes + other.bytes,
          older ? oldest : other.oldest,
          older ? progressed : other.progressed,
          scanning || other.scanning,
          withoutExporter + other.withoutExporter,
          unverifiable + other.unverifiable,
          lastError == null ? other.lastError : lastError,
          writeError == null ? other.writeError : writeError,
          unverifiableReason == null ? other.unverifiableReason : unverifiableReason);
    }
  }

  private final PeerWork work;
  private final ExportSlots slots;
  private final ExportReceiver receiver;
  private final RestoreSource source;
  private final ExportPlanner planner;
  private final Ranges ranges;
  private final PerRange<RestorePlanner> restores;

  public ContentBackup(Services services, ContentArchive archive, Settings settings) {
    this.work = services.work();
    this.slots = new ExportSlots(services.registry());
    this.receiver = new ExportReceiver(services, archive, slots);
    this.source = new RestoreSource(services, archive, settings.operator());
    this.planner = new ExportPlanner(services, archive, settings, slots);
    this.ranges = services.ranges();
    this.restores =
        new PerRange<>(
            ranges,
            Duty.CONTENT_BACKUP,
            range -> new RestorePlanner(services, archive, source, range));
    ranges.offer(Duty.CONTENT_BACKUP, true);
    work.setBackup(new Transfers());
  }

  /// Does a limited amount of work, and returns whether more is waiting. Call it about once a
  /// second. It does not contact the target, and does not step the archive.
  public boolean step() {
    restores.refresh().values().forEach(RestorePlanner::step);
    return planner.step();
  }

  /// Returns the backlog as of the last step, without blocking.
  public Backlog backlog() {
    return planner.backlog();
  }

  /// Returns the number of pins that this server has stored since its start.
  public long exportedPins() {
    return receiver.storedPins.sum();
  }

  /// Returns the size of the pins that this server has stored since its start.
  public long exportedBytes() {
    return receiver.storedBytes.sum();
  }

  /// Returns the number of exported pins that this server has rejected since its start.
  public long failedExports() {
    return receiver.rejectedPins.sum();
  }

  /// Returns the bytes that this server has sent to agents since its start.
  public long restoredBytes() {
    return source.sentBytes.sum();
  }

  @Override
  public void close() {
    ranges.offer(Duty.CONTENT_BACKUP, false);
    work.setBackup(null);
  }

  private final class Transfers implements BackupTransfers {
    @Override
    public BackupTransfers.@Nullable Export heartbeat(
        String peer, BackupTransfers.@Nullable Report report) {
      return slots.heartbeat(peer, report);
    }

    @Override
    public Map<Cid, String> receive(String peer, String id, InputStream body) {
      return receiver.receive(peer, id, body);
    }

    @Override
    public BackupTransfers.Source source(String peer, Pin pin) {
      return source.role(peer, pin);
    }

    @Override
    public BackupTransfers.Segment read(String peer, Cid cid, int number, LongConsumer reserve) {
      return source.read(peer, cid, number, reserve);
    }
  }
}
