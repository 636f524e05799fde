package dev.pinfold.pins;

import dev.pinfold.base.Cancellation;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Reads many pins with limited memory. A pin can take from a few hundred bytes to more than 64
/// KiB,
/// so a count alone does not limit the size of [PinStore#pins] or [PinStore#page].
public final class PinBatches {

  /// The number of pins per read, chosen so that large ones fit into one batch.
  private static final int READ_MAX = (int) (MemoryPool.batchBytes() / (64 << 10));

  private static final int SCAN_PAGE = 100;

  /// Limits the duration of one call that filters a scan.
  private static final int SCANNED_PER_RESULT = 100;

  private PinBatches() {}

  /// Returns the next pins in the order of [PinStore#page]. The page ends early if its pins are
  /// large, so only an empty page marks the end.
  public static List<Pin> page(PinStore store, @Nullable Cid after, int max) {
    List<Pin> page = new ArrayList<>();
    long bytes = 0;
    while (page.size() < max && bytes < MemoryPool.batchBytes()) {
      Cancellation.check();
      int wanted = Math.min(READ_MAX, max - page.size());
      List<Pin> some = store.page(page.isEmpty() ? after : page.getLast().cid(), wanted);
      page.addAll(some);
      bytes += heapBytes(some);
      if (some.size() < wanted) {
        break;
      }
    }
    return page;
  }

  /// Implements [PinStore#placed] by a scan of all pins.
  public static PinStore.PinPage placed(
      PinStore store, String peer, BitSet buckets, @Nullable Cid after, int max) {
    List<Pin> found = new ArrayList<>();
    Cid last = after;
    for (long scanned = 0; scanned < (long) SCANNED_PER_RESULT * max; ) {
      List<Pin> page = page(store, last, Math.min(SCAN_PAGE, max));
      if (page.isEmpty()) {
        return new PinStore.PinPage(found, null);
      }
      for (Pin pin : page) {
        if (pin.placements().containsKey(peer) && buckets.get(PinDigests.bucket(pin.cid()))) {
          found.add(pin.abridged());
          if (found.size() == max) {
            return new PinStore.PinPage(found, pin.cid().toString());
          }
        }
      }
      last = page.getLast().cid();
      scanned += page.size();
    }
    return new PinStore.PinPage(found, String.valueOf(last));
  }

  /// Returns the pins of the first CIDs, at least one, with null for each missing pin.
  public static List<@Nullable Pin> first(PinStore store, List<Cid> cids) {
    List<@Nullable Pin> pins = new ArrayList<>();
    long bytes = 0;
    while (pins.size() < cids.size() && bytes < MemoryPool.batchBytes()) {
      Cancellation.check();
      List<@Nullable Pin> some =
          store.pins(cids.subList(pins.size(), Math.min(cids.size(), pins.size() + READ_MAX)));
      pins.addAll(some);
      bytes += heapBytes(some);
    }
    return pins;
  }

  /// Reads all pins in batches, and passes each batch with its CIDs to an action.
  public static void forEach(
      PinStore store, List<Cid> cids, BiConsumer<List<Cid>, List<@Nullable Pin>> action) {
    int from = 0;
    while (from < cids.size()) {
      List<@Nullable Pin> pins = first(store, cids.subList(from, cids.size()));
      action.accept(cids.subList(from, from + pins.size()), pins);
      from += pins.size();
    }
  }

  /// Returns [abridged][Pin#abridged] pins in the order of `cids`, with null for each missing pin.
  public static List<@Nullable Pin> abridged(PinStore store, List<Cid> cids) {
    List<@Nullable Pin> all = new ArrayList<>(cids.size());
    forEach(
        store,
        cids,
        (_, pins) -> {
          for (Pin pin : pins) {
            all.add(pin == null ? null : pin.abridged());
          }
        });
    return all;
  }

  private static long heapBytes(List<? extends @Nullable Pin> pins) {
    long bytes = 0;
    for (Pin pin : pins) {
      bytes += pin == null ? 0 : pin.heapBytes();
    }
    return bytes;
  }
}
