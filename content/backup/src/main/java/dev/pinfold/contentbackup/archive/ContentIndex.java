package dev.pinfold.contentbackup.archive;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.contentbackup.archive.ArchiveState.WorkList;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.service.Services;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The store's copy of the manifests, with one [IndexRecord] per CID. All changes are idempotent. A
/// pack's record is written first and removed last, so that [IndexSync] finds an interrupted
/// change.
///
/// Thread-safe.
final class ContentIndex {

  private static final System.Logger LOG = System.getLogger(ContentIndex.class.getName());
  private static final int CACHED_MANIFESTS = 8;

  /// @param indexed whether all of the pack's pins have their records, and count in the totals
  record Pack(String id, @JsonUnwrapped Totals totals, boolean indexed) {}

  private record ManifestText(String text) {}

  private static final RecordTable<IndexRecord.Stored> INDEX =
      RecordTable.of(RecordKind.CONTENT_INDEX, IndexRecord.Stored.class);
  private static final RecordTable<Pack> PACKS =
      RecordTable.of(RecordKind.CONTENT_PACKS, Pack.class);
  private static final RecordTable<ManifestText> MANIFESTS =
      RecordTable.of(RecordKind.CONTENT_MANIFESTS, ManifestText.class);

  private final Services services;
  private final Registry registry;
  private final ArchiveState state;
  private final Executor executor;
  private final Coverage coverage;

  /// Manifests never change, so the cache needs no invalidation.
  private final LinkedHashMap<String, Manifest> cache = new LinkedHashMap<>();

  ContentIndex(Services services, ArchiveState state, ArchiveOptions options) {
    this.services = services;
    this.registry = services.registry();
    this.state = state;
    this.executor = options.executor();
    this.coverage = options.coverage();
  }

  IndexRecord get(Cid cid) {
    return IndexRecord.of(INDEX.get(registry, CidVersions.v1(cid).toString()));
  }

  /// Reads records, concurrently if the store is remote.
  Map<Cid, IndexRecord> getAll(List<Cid> cids) {
    Map<Cid, IndexRecord> records = new ConcurrentHashMap<>();
    Executor readers = services.store().isShared() ? executor : Runnable::run;
    Tasks.forEach(readers, cids, cid -> records.put(cid, get(cid)));
    return records;
  }

  IndexRecord change(Cid cid, UnaryOperator<IndexRecord> change) {
    return IndexRecord.of(
        INDEX.update(
            registry,
            CidVersions.v1(cid).toString(),
            stored -> change.apply(IndexRecord.of(stored)).toStored()));
  }

  /// Returns packs in the order of their ids.
  List<Pack> packs(String after, int max) {
    return List.copyOf(PACKS.list(registry, after, max).values());
  }

  boolean isIndexed(String pack) {
    return PACKS.getOrDefault(registry, pack).indexed();
  }

  /// Returns the manifest of a pack, or null if the pack is not in the index.
  @Nullable Manifest manifest(String pack) {
    return Manifest.parse(pack, MANIFESTS.getOrDefault(registry, pack).text());
  }

  /// Returns the manifest of a pack that may have been removed since, or null.
  @Nullable Manifest cachedManifest(String pack) {
    Manifest manifest;
    synchronized (cache) {
      manifest = cache.get(pack);
    }
    manifest = manifest == null ? manifest(pack) : manifest;
    if (manifest != null) {
      synchronized (cache) {
        cache.putLast(pack, manifest);
        if (cache.size() > CACHED_MANIFESTS) {
          cache.pollFirstEntry();
        }
      }
    }
    return manifest;
  }

  /// Indexes a pack, and schedules a review for duplicate or denied content.
  void add(Manifest manifest) {
    String pack = manifest.pack();
    setIndexed(manifest, false);
    MANIFESTS.put(registry, pack, new ManifestText(manifest.text()));
    Set<String> due = new ConcurrentSkipListSet<>();
    Tasks.forEach(
        executor,
        manifest.entries(),
        entry -> {
          ArchivedPin added =
              new ArchivedPin(
                  pack, entry.mode(), entry.bytes(), manifest.objects(), manifest.created(), false);
          List<ArchivedPin> copies =
              change(entry.cid(), record -> record.with(added).withOwners(entry.owners())).copies();
          if (copies.size() > 1 || services.pins().isDenied(entry.cid())) {
            copies.forEach(copy -> due.add(copy.pack()));
          }
        });
    setIndexed(manifest, true);
    state.add(WorkList.DUE, List.copyOf(due));
  }

  /// Removes a pack from the records of its pins. [#add] reverses that, and [#forget] completes it.
  void withdraw(Manifest manifest) {
    setIndexed(manifest, false);
    Tasks.forEach(
        executor, manifest.cids(), cid -> change(cid, record -> record.without(manifest.pack())));
  }

  void forget(String pack) {
    state.remove(WorkList.DAMAGED, List.of(pack));
    MANIFESTS.remove(registry, pack);
    PACKS.remove(registry, pack);
  }

  private void setIndexed(Manifest manifest, boolean indexed) {
    Totals size = Totals.of(manifest);
    AtomicBoolean before = new AtomicBoolean();
    PACKS.edit(
        registry,
        manifest.pack(),
        old -> {
          before.set(old.indexed());
          return new Pack(manifest.pack(), size, indexed);
        });
    if (before.get() != indexed) {
      state.changeTotals(totals -> indexed ? totals.plus(size) : totals.minus(size));
    }
  }

  /// Records damaged pins, unless their pack has left the index, and requests new exports.
  void markDamaged(String pack, List<Manifest.Entry> entries) {
    List<Cid> cids =
        entries.stream().map(Manifest.Entry::cid).filter(cid -> get(cid).in(pack) != null).toList();
    if (!cids.isEmpty()) {
      state.add(WorkList.DAMAGED, List.of(pack));
      setDamage(pack, cids, true);
      requestExports(cids);
    }
  }

  /// Clears the damage of a pack that was read completely, for example after an operator put a file
  /// back.
  void markIntact(Manifest manifest) {
    if (state.items(WorkList.DAMAGED).contains(manifest.pack())) {
      setDamage(manifest.pack(), manifest.cids(), false);
      state.remove(WorkList.DAMAGED, List.of(manifest.pack()));
    }
  }

  private void setDamage(String pack, List<Cid> cids, boolean damaged) {
    Tasks.forEach(
        executor,
        cids,
        cid -> {
          ArchivedPin copy = get(cid).in(pack);
          if (copy != null && copy.damaged() != damaged) {
            change(cid, record -> record.withDamage(pack, damaged));
            if (damaged) {
              LOG.log(
                  System.Logger.Level.WARNING,
                  "a pin's content backup is damaged: cid=" + cid + " pack=" + pack);
            }
          }
        });
  }

  void requestSync() {
    state.changeProgress(progress -> progress.syncRequested = true);
  }

  void requestExports(List<Cid> cids) {
    state.add(WorkList.EXPORTS, unprotected(cids).stream().map(Cid::toString).toList());
  }

  /// Returns the requested exports that are still needed, and drops the others.
  List<Cid> requestedExports() {
    Set<String> listed = state.items(WorkList.EXPORTS);
    List<Cid> needed = unprotected(listed.stream().map(Cid::parse).toList());
    needed.forEach(cid -> listed.remove(cid.toString()));
    state.remove(WorkList.EXPORTS, List.copyOf(listed));
    return needed;
  }

  /// Returns the wanted versions of the CIDs that have no sufficient, intact copy.
  private List<Cid> unprotected(List<Cid> cids) {
    List<Cid> found = new ArrayList<>();
    for (Pin pin : CidVersions.wanted(services.store(), cids)) {
      ArchivedPin best = get(pin.cid()).best();
      PinMode mode = coverage.mode(pin);
      if (mode != null && (best == null || best.damaged() || !best.covers(mode))) {
        found.add(pin.cid());
      }
    }
    return found;
  }
}
