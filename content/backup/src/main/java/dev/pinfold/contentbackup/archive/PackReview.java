package dev.pinfold.contentbackup.archive;

import dev.pinfold.content.car.CarBlocks;
import dev.pinfold.contentbackup.archive.ArchiveState.WorkList;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Applies retention and takedowns to one pack, and removes duplicates. Packs are immutable, so the
/// remaining pins move to a new pack before the old one is deleted.
final class PackReview {

  private final ArchiveParts parts;
  private final ContentIndex index;
  private final Manifest manifest;
  private final long now;
  private final long floor;

  private final Set<Cid> dropped = new LinkedHashSet<>();
  private final Set<Cid> damaged = new LinkedHashSet<>();

  /// The copies in other packs that make pins of this pack redundant.
  private final Map<Cid, ArchivedPin> replacements = new LinkedHashMap<>();

  /// The start of the retention period of each expired pin.
  private final Map<Cid, IndexRecord.Unpinned> expired = new LinkedHashMap<>();

  /// The CIDs of version 1 whose content only excluded classes request.
  private final Set<Cid> excluded = new HashSet<>();

  private final List<Runnable> indexWrites = new ArrayList<>();
  private boolean takedown;
  private boolean overdue;

  /// @param now the retention time
  /// @param floor the retention time before which no period starts
  PackReview(ArchiveParts parts, Manifest manifest, long now, long floor) {
    this.parts = parts;
    this.index = parts.index();
    this.manifest = manifest;
    this.now = now;
    this.floor = floor;
  }

  void run() {
    if (!index.isIndexed(manifest.pack())) {
      // A write is in progress, or was interrupted. The sync schedules any review that it needs.
      index.requestSync();
      return;
    }
    Map<Cid, PinMode> wanted = wantedModes();
    long droppedBytes = 0;
    for (Manifest.Entry entry : manifest.entries()) {
      if (isDispensable(entry, isWanted(entry, wanted))) {
        dropped.add(entry.cid());
        droppedBytes += entry.bytes();
      }
    }
    Tasks.forEach(parts.options().executor(), indexWrites, Runnable::run);
    if (!damaged.isEmpty()) {
      parts.state().add(WorkList.DAMAGED, List.of(manifest.pack()));
      index.requestExports(List.copyOf(damaged));
    }
    boolean worthwhile =
        overdue
            || !replacements.isEmpty()
            || !damaged.isEmpty()
            || 2 * droppedBytes >= manifest.bytes();
    // A damaged pin stays in place until it is replaced, so that an operator can put its file back.
    if (takedown || (worthwhile && !dropped.isEmpty() && dropped.containsAll(damaged))) {
      parts.withMemory(this::reclaim);
    }
  }

  /// Returns the widest covered mode of the pack's pins, by CID of version 1.
  private Map<Cid, PinMode> wantedModes() {
    Map<Cid, PinMode> modes = new HashMap<>();
    excluded.clear();
    for (Pin pin : CidVersions.wanted(parts.services().store(), manifest.cids())) {
      Cid cid = CidVersions.v1(pin.cid());
      PinMode mode = parts.options().coverage().mode(pin);
      if (mode != pin.mode()) {
        excluded.add(cid);
      }
      if (mode != null) {
        modes.merge(cid, mode, (one, other) -> one == PinMode.RECURSIVE ? one : other);
      }
    }
    return modes;
  }

  /// A direct pin does not keep a whole DAG, for which no owner would pay.
  private static boolean isWanted(Manifest.Entry entry, Map<Cid, PinMode> wanted) {
    PinMode mode = wanted.get(CidVersions.v1(entry.cid()));
    return mode == PinMode.RECURSIVE || mode == entry.mode();
  }

  private boolean isDispensable(Manifest.Entry entry, boolean wanted) {
    Cid cid = entry.cid();
    if (!wanted && parts.services().pins().isDenied(cid)) {
      takedown = true;
      return true;
    }
    IndexRecord record = index.get(cid);
    ArchivedPin own = record.in(manifest.pack());
    if (own != null && own.damaged()) {
      damaged.add(cid);
    }
    IndexRecord.Unpinned period = wanted ? null : period(cid, record.unpinned());
    if (!Objects.equals(period, record.unpinned())) {
      indexWrites.add(() -> index.change(cid, current -> current.withPeriod(period)));
    }
    ArchivedPin best = record.best();
    if (best != null && !best.equals(own) && !best.damaged() && best.covers(entry.mode())) {
      replacements.put(cid, best);
      return true;
    }
    if (period == null) {
      return false;
    }
    long age = now - Math.max(floor, period.since());
    long keep = parts.options().keep().toMillis();
    overdue |= age >= 2 * keep;
    if (age >= keep) {
      expired.put(cid, period);
    }
    return age >= keep;
  }

  /// Continues the retention period of an unpinned CID, or starts one if the pin has a new event.
  private IndexRecord.Unpinned period(Cid cid, IndexRecord.@Nullable Unpinned running) {
    if (running != null && excluded.contains(CidVersions.v1(cid))) {
      // A pin that excluded classes use has new events all the time.
      return running;
    }
    long event =
        cid.versions().stream()
            .flatMap(version -> parts.services().store().events(version, 1).stream())
            .mapToLong(last -> last.at().toEpochMilli())
            .max()
            .orElse(0);
    return running != null && (event == 0 || event == running.event())
        ? running
        : new IndexRecord.Unpinned(now, event);
  }

  private void reclaim() {
    if (!parts.reader().verify(replacements) || !copyRemainingPins()) {
      // The damage is recorded now, so the next review decides differently.
      parts.state().add(WorkList.DUE, List.of(manifest.pack()));
      return;
    }
    copyRootsOfDirectPins();
    parts.ownership().requireDeletion();
    // A request either finds no copy in the index and gets an export, or is seen by this check.
    index.withdraw(manifest);
    if (isNeededAgain()) {
      index.add(manifest);
      index.markDamaged(
          manifest.pack(),
          manifest.entries().stream().filter(entry -> damaged.contains(entry.cid())).toList());
      return;
    }
    parts.store().delete(manifest.pack(), manifest.objects());
    if (index.isIndexed(manifest.pack())) {
      // This server has stalled, and the range's next holder has added the pack again.
      index.withdraw(manifest);
      index.requestExports(manifest.cids());
    }
    index.forget(manifest.pack());
  }

  private boolean isNeededAgain() {
    Map<Cid, PinMode> wanted = wantedModes();
    return manifest.entries().stream()
            .anyMatch(entry ->
                dropped.contains(entry.cid())
                    && !replacements.containsKey(entry.cid())
                    && isWanted(entry, wanted))
        || directPins(wanted).stream().anyMatch(this::hasNoOtherCopy)
        || expired.entrySet().stream()
            .anyMatch(each -> !period(each.getKey(), each.getValue()).equals(each.getValue()))
        || manifest.cids().stream()
            .filter(cid -> !dropped.contains(cid) || replacements.containsKey(cid))
            .anyMatch(this::hasNoOtherCopy)
        || index.isIndexed(manifest.pack());
  }

  private boolean hasNoOtherCopy(Cid cid) {
    return index.get(cid).without(manifest.pack()).best() == null;
  }

  /// Returns the expired pins of which only the root block is still wanted.
  private List<Cid> directPins(Map<Cid, PinMode> wanted) {
    return expired.keySet().stream()
        .filter(cid -> wanted.get(CidVersions.v1(cid)) == PinMode.DIRECT)
        .toList();
  }

  /// A root is in the first segment. If it is damaged there, the read requests a new export.
  private void copyRootsOfDirectPins() {
    for (Cid cid : directPins(wantedModes())) {
      byte[] car = parts.reader().read(cid, 0);
      if (car != null) {
        CarBlocks.select(car, cid.versions()::contains).forEach(parts.publisher()::publishBlock);
      }
    }
  }

  /// Returns false if it finds damage. A takedown cannot wait, and copies damaged pins as they are.
  private boolean copyRemainingPins() {
    List<Manifest.Entry> kept =
        manifest.entries().stream().filter(entry -> !dropped.contains(entry.cid())).toList();
    if (kept.isEmpty()) {
      return true;
    }
    byte[] file = parts.store().object(manifest.pack(), 0);
    List<Manifest.Entry> corrupt =
        manifest.damagedIn(0, file).stream()
            .filter(entry -> !dropped.contains(entry.cid()))
            .toList();
    if (!corrupt.isEmpty() && !takedown) {
      index.markDamaged(manifest.pack(), corrupt);
      return false;
    }
    int from = manifest.header().length;
    int to = 0;
    file = Arrays.copyOf(file, from + (int) manifest.bytes());
    for (Manifest.Entry entry : manifest.entries()) {
      int length = (int) entry.bytes();
      if (!dropped.contains(entry.cid())) {
        System.arraycopy(file, from, file, to, length);
        to += length;
      }
      from += length;
    }
    index.markDamaged(parts.publisher().publishShared(kept, file).pack(), corrupt);
    return true;
  }
}
