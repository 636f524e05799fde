package dev.pinfold.contentbackup;

import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.service.PeerWork;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.work.BackupTransfers;
import java.io.InputStream;
import java.time.Instant;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

///
/// Thread-safe. It starts no thread, and one thread calls [#step].
public final class ContentBackup implements AutoCloseable {
  /// The configuration of exports and restores.
  ///
  /// @param backfillBytesPerSecond the average rate for pins that were stored earlier; 0 for no
  /// limit
  /// @param operator the owner whose requests restore any content, whoever has had it
  public record Settings(long backfillBytesPerSecond, String operator) {}

  /// The pins that have a replica and are not backed up. All servers report the same numbers.
  ///
  /// @param pins the waiting pins, without the unverifiable ones
  /// @param oldest when the oldest waiting pin was found, or null
  /// @param progressed the last time at which a pin was stored, a large export was running, or the
  /// backfill waited for its rate limit; null if never
  /// @param scanning whether some pins have yet to be examined, so that the numbers are lower
  /// bounds
  /// @param withoutExporter the waiting pins whose holders are all down or cannot export
  /// @param unverifiable the pins with a hash function, codec or block size that the backup does
  /// not support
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
      @Nullable String unverifiableReason) {}

  private final PeerWork work;
  private final ExportSlots slots;
  private final ExportReceiver receiver;
  private final RestoreSource source;
  private final ExportPlanner planner;
  private final RestorePlanner restores;

  public ContentBackup(Services services, ContentArchive archive, Settings settings) {
    this.work = services.work();
    this.slots = new ExportSlots(services.registry());
    this.receiver = new ExportReceiver(services, archive, slots);
    this.source = new RestoreSource(services, archive, settings.operator());
    this.planner = new ExportPlanner(services, archive, settings, slots);
    this.restores = new RestorePlanner(services, archive, source);
    work.setBackup(new Transfers());
  }

  /// Does a limited amount of work, and returns whether more is waiting. Call it about once a
  /// second. It does not contact the target, and does not step the archive.
  public boolean step() {
    restores.step();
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
