package dev.pinfold.contentbackup.archive;

import dev.pinfold.backup.Archive;
import dev.pinfold.backup.targets.Target;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.contentbackup.archive.ArchiveState.WorkList;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.background.Duty;
import dev.pinfold.pins.background.Lease;
import dev.pinfold.pins.background.Ranges;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The backup of pinned content on a [Target], with its index in the pin store. Every server of the
/// store has one, and calls [#step]. It starts no threads.
///
/// Thread-safe, except that only one thread may call [#step] and [#close].
public final class ContentArchive implements AutoCloseable {

  /// The shared state as the last step read it.
  private record Snapshot(boolean ready, long generation, Totals totals, int damagedPacks) {}

  private final ArchiveParts parts;
  private final MaintenanceLease lease;
  private final LongAdder verifiedBytes = new LongAdder();
  private final AtomicLong reviewRequests = new AtomicLong();
  private long storedReviewRequests;
  private @Nullable Maintenance maintenance;
  private final Map<KeyRange, RangeMaintenance> held = new HashMap<>();

  /// A remote store is polled less often while nothing is due.
  private final Interval polls;

  private volatile Snapshot snapshot = new Snapshot(false, 0, Totals.NONE, 0);

  /// Creates the archive without accessing the target or the store.
  ///
  /// @param target remains the caller's to close
  /// @param key 32 bytes for encryption, or null for plain CAR files
  public ContentArchive(
      Target target, byte @Nullable [] key, Services services, ArchiveOptions options) {
    this.parts = ArchiveParts.of(target, key, services, options);
    this.lease = new MaintenanceLease(parts.state(), services, parts.publisher().newId());
    this.polls =
        new Interval(
            services.clock(),
            services.store().isShared() ? services.store().idlePollInterval() : Duration.ZERO);
  }

  /// Checks that a target can be read with a key. It writes nothing.
  ///
  /// @throws ProblemException `backup_unreachable`, `backup_key`, `backup_damaged`
  public static void check(Target target, byte @Nullable [] key) {
    new Archive(target, key).within(PackStore.ROOT).database();
  }

  /// Checks the ownership and continues the maintenance. Call it about once a second.
  ///
  /// @return whether more work is due at once
  /// @throws ProblemException if the target or the store fails; the next step resumes the work
  public boolean step() {
    long requests = reviewRequests.get();
    if (requests != storedReviewRequests) {
      parts.state().changeProgress(progress -> progress.reviewRequested = true);
      storedReviewRequests = requests;
    } else if (!polls.isDue()) {
      return false;
    }
    Lease.Claim claim = lease.acquire();
    if (claim != Lease.Claim.KEPT) {
      maintenance = null;
    }
    if (claim != Lease.Claim.DENIED && maintenance == null) {
      maintenance = new Maintenance(parts, lease);
      held.clear();
    }
    ArchiveState.Progress progress = null;
    try {
      parts.ownership().refresh(maintenance != null);
      ArchiveState.Progress read = parts.state().progress();
      boolean more = !parts.ownership().isMissing() && maintain(read);
      if (!more) {
        progress = read;
        polls.restart();
      }
      return more;
    } finally {
      readSnapshot(progress == null ? parts.state().progress() : progress);
    }
  }

  private boolean maintain(ArchiveState.Progress progress) {
    Ranges ranges = parts.services().ranges();
    PinStore store = parts.services().store();
    // A server of release 1.0.0 maintains all packs while it has the lease.
    boolean divided = store.isShared() && store.isUpgraded();
    List<KeyRange> all =
        KeyRange.ALL.at(divided ? Math.min(ranges.level(), PackRange.LEVEL_MAX) : 0);
    List<KeyRange> own =
        all.stream()
            .filter(range ->
                divided ? ranges.holds(Duty.CONTENT_BACKUP, range.first()) : maintenance != null)
            .toList();
    held.keySet().retainAll(own);
    if (maintenance != null && maintenance.step(progress, all)) {
      return true;
    }
    boolean more = false;
    for (KeyRange range : own) {
      more |=
          held.computeIfAbsent(
                  range,
                  _ -> new RangeMaintenance(parts, new PackRange(range), lease, verifiedBytes))
              .step(progress);
    }
    return more;
  }

  private void readSnapshot(ArchiveState.Progress progress) {
    ArchiveState state = parts.state();
    snapshot =
        new Snapshot(
            parts.ownership().isIndexReady(progress),
            progress.generation,
            state.totals(),
            state.items(WorkList.DAMAGED).size());
  }

  /// Returns whether the index has caught up with the manifests, and the backup is not missing.
  public boolean isReady() {
    return snapshot.ready() && !parts.ownership().isMissing();
  }

  /// Returns whether this server may add content.
  public boolean isWritable() {
    return parts.ownership().obstacle() == null;
  }

  /// Returns a number that changes when copies have appeared without an export, or when more have
  /// been lost than [#damaged] lists.
  public long generation() {
    return snapshot.generation();
  }

  /// Returns the best copy of a CID in either version, or null.
  public @Nullable ArchivedPin lookup(Cid cid) {
    return parts.index().get(cid).best();
  }

  /// Records the owners of pins that a peer stores, and returns the best copy of those with one.
  public Map<Cid, ArchivedPin> recordOwners(List<Pin> pins) {
    Map<Cid, IndexRecord> records = parts.index().getAll(pins.stream().map(Pin::cid).toList());
    Map<Cid, ArchivedPin> copies = new HashMap<>();
    for (Pin pin : pins) {
      IndexRecord record = Objects.requireNonNull(records.get(pin.cid()));
      ArchivedPin best = record.best();
      if (best == null) {
        continue;
      }
      copies.put(pin.cid(), best);
      if (ContentOwners.isStored(pin)) {
        ContentOwners current = ContentOwners.of(pin, parts.services().owners());
        if (!record.withOwners(current).equals(record)) {
          parts.index().change(pin.cid(), stored -> stored.withOwners(current));
        }
      }
    }
    return copies;
  }

  /// Returns the recorded owners of a CID in either version.
  public ContentOwners owners(Cid cid) {
    return Objects.requireNonNullElse(parts.index().get(cid).owners(), ContentOwners.NONE);
  }

  /// Returns whether a pin's content still counts as pinned, or belonged to one of its owners.
  public boolean belongsToOwners(Pin pin) {
    if (ContentOwners.isStored(pin)) {
      return true;
    }
    ContentOwners recorded = parts.index().get(pin.cid()).owners();
    // For a copy of release 1.0.0, the size shows that a peer has had this pin's content.
    return recorded == null ? pin.size() > 0 : recorded.permit(pin, parts.services().owners());
  }

  /// Opens a writer. Several writers may store the same CID, and a review removes the duplicates.
  ///
  /// @throws ProblemException `backup_not_ready`
  public PackWriter writer() {
    String obstacle = parts.ownership().obstacle();
    if (obstacle != null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.UNAVAILABLE,
                  ErrorCodes.BACKUP_NOT_READY,
                  "this server cannot write to the content backup")
              .with("reason", obstacle));
    }
    parts.ownership().requirePresent();
    return new PackWriter(parts.store(), parts.publisher(), parts.options());
  }

  /// Returns one segment of a pin as a CAR file with no other pin's blocks. Of a damaged segment,
  /// it returns the intact blocks. The caller reserves memory for three segments.
  ///
  /// @param segment counted from 0
  /// @return null after the last segment, and for unknown or denied content
  public byte @Nullable [] read(Cid cid, int segment) {
    if (parts.ownership().isMissing()) {
      throw Ownership.missing();
    }
    return parts.services().pins().isDenied(cid) ? null : parts.reader().read(cid, segment);
  }

  /// Returns wanted pins that need a new export, because their copy is damaged or gone.
  public List<Cid> damaged(int max) {
    return parts.index().requestedExports().stream().limit(max).toList();
  }

  /// Requests a review of all packs, which removes denied content without a request. It does not
  /// block.
  public void review() {
    reviewRequests.incrementAndGet();
  }

  /// Makes this store the owner. The retention period of all content that it has not pinned starts
  /// then.
  ///
  /// @throws ProblemException `backup_of_another_timeline` if the store is a restored copy
  public void takeOver() {
    parts.ownership().takeOver();
  }

  /// Gives up a backup that is missing from the target, so that all pins are exported again.
  ///
  /// @throws ProblemException `backup_not_ready` if it is not missing, or the store is a restored
  ///   copy
  public void startNew() {
    parts.ownership().startNew();
    readSnapshot(parts.state().progress());
  }

  /// Returns the rule for the content that belongs in the archive.
  public Coverage coverage() {
    return parts.options().coverage();
  }

  /// Returns the state after the last step, without blocking.
  public ArchiveStatus status() {
    Snapshot last = snapshot;
    String obstacle = parts.ownership().obstacle();
    return new ArchiveStatus(
        parts.store().location(),
        isReady(),
        parts.ownership().isMissing(),
        obstacle == null,
        Ownership.UNCHECKED.equals(obstacle) ? null : obstacle,
        last.totals().pins(),
        last.totals().bytes(),
        last.totals().objects(),
        last.damagedPacks(),
        verifiedBytes.sum());
  }

  /// Releases the archive's lease.
  @Override
  public void close() {
    parts.ownership().release();
  }
}
