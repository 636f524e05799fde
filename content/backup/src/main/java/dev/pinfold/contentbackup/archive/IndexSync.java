package dev.pinfold.contentbackup.archive;

import dev.pinfold.contentbackup.archive.ArchiveState.WorkList;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One pass that makes the index agree with a listing of a range of the target. It reads only the
/// manifests that the index lacks.
///
/// Not thread-safe.
final class IndexSync {

  private static final int PAGE = 64;

  /// The number of listings and packs in one step, and the time after which a step ends early.
  private static final int STEP_ITEMS = 512;

  private static final long STEP_MILLIS = 1_000;

  private final ArchiveParts parts;
  private final ContentIndex index;
  private final ArchiveState state;
  private final long retentionTime;
  private final PackRange range;
  private final SortedMap<String, Integer> orphans = new TreeMap<>();

  /// The packs in the damaged list that neither the index nor the target has shown so far.
  private final Set<String> unseen;

  /// The indexed packs that are read but not yet compared, and the position of that read.
  private final TreeMap<String, ContentIndex.Pack> known = new TreeMap<>();

  private @Nullable String readUpTo;

  private int nextFolder;
  private SortedMap<String, PackStore.Listing> listed = new TreeMap<>();
  private Totals counted = Totals.NONE;
  private boolean added;

  IndexSync(ArchiveParts parts, PackRange range, long retentionTime) {
    this.parts = parts;
    this.index = parts.index();
    this.state = parts.state();
    this.retentionTime = retentionTime;
    this.range = range;
    this.readUpTo = range.start();
    this.nextFolder = range.firstFolder();
    this.unseen = state.items(WorkList.DAMAGED);
    unseen.removeIf(pack -> !range.contains(pack));
  }

  Totals counted() {
    return counted;
  }

  /// Returns whether the index lacked a pack.
  boolean hasAdded() {
    return added;
  }

  /// Continues the pass, also after an exception, and returns whether it is complete.
  boolean step() {
    Clock clock = parts.services().clock();
    long deadline = clock.millis() + STEP_MILLIS;
    for (int i = 0; i < STEP_ITEMS && clock.millis() < deadline; i++) {
      if (!listed.isEmpty()) {
        String pack = listed.firstKey();
        compare(pack, listed.firstEntry().getValue());
        listed.remove(pack);
        known.remove(pack);
        unseen.remove(pack);
      } else if (nextFolder < range.endFolder()) {
        listFolder();
      } else {
        finish();
        return true;
      }
    }
    return false;
  }

  /// Reads the index before the target, so that a pack that is added meanwhile does not look lost.
  private void listFolder() {
    String end = PackStore.folder(nextFolder) + "g";
    while (readUpTo != null && readUpTo.compareTo(end) < 0) {
      List<ContentIndex.Pack> page = index.packs(readUpTo, PAGE);
      page.forEach(pack -> known.put(pack.id(), pack));
      readUpTo = page.size() < PAGE ? null : page.getLast().id();
    }
    listed = parts.store().list(nextFolder);
    known.headMap(end).keySet().forEach(pack -> listed.putIfAbsent(pack, new PackStore.Listing()));
    nextFolder++;
  }

  private void compare(String id, PackStore.Listing listing) {
    ContentIndex.Pack pack = known.get(id);
    int present = listing.objects.nextClearBit(0);
    if (pack != null
        && pack.indexed()
        && listing.hasManifest
        && present >= pack.totals().objects()) {
      counted = counted.plus(pack.totals());
      return;
    }
    Manifest stored = parts.store().manifest(id);
    Manifest manifest = stored == null ? index.manifest(id) : stored;
    if (manifest == null) {
      noteOrphan(id, listing);
    } else if (stored == null && listing.objects.isEmpty()) {
      parts.ownership().requirePresent();
      index.withdraw(manifest);
      index.requestExports(manifest.cids());
      index.forget(id);
    } else if (isHalfDeleted(pack, listing) && parts.ownership().mayDelete()) {
      parts.ownership().requireDeletion();
      index.withdraw(manifest);
      index.requestExports(manifest.cids());
      parts.store().delete(id, manifest.objects());
      index.forget(id);
    } else {
      if (stored == null && parts.ownership().mayDelete()) {
        parts.store().putManifest(manifest);
      }
      if (!index.isIndexed(id)) {
        added = true;
        index.add(manifest);
      }
      if (present < manifest.objects()) {
        parts.withMemory(() ->
            index.markDamaged(id, manifest.damagedIn(present, parts.store().object(id, present))));
      }
      counted = counted.plus(Totals.of(manifest));
    }
  }

  /// Returns whether a deletion has withdrawn the pack and removed its manifest.
  private static boolean isHalfDeleted(
      ContentIndex.@Nullable Pack pack, PackStore.Listing listing) {
    return pack != null && !pack.indexed() && !listing.hasManifest;
  }

  private void noteOrphan(String id, PackStore.Listing listing) {
    if (known.containsKey(id)) {
      index.forget(id);
    }
    if (listing.hasManifest) {
      // The files may be the last copy of wanted content, so only an operator removes them.
      state.add(WorkList.DAMAGED, List.of(id));
    } else if (orphans.size() < ArchiveState.LIST_MAX) {
      orphans.put(id, listing.objects.length());
    }
  }

  private void finish() {
    state.remove(WorkList.DAMAGED, List.copyOf(unseen));
    if (parts.ownership().mayDelete()) {
      new Orphans(parts, range).collect(orphans, retentionTime);
    }
  }
}
