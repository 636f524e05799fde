package dev.pinfold.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Operation;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads many pins with limited memory. A pin can take from a few hundred bytes to more than 64
/// KiB, so a count alone does not limit the size of [PinStore#pins] or [PinStore#page]. A batch is
/// charged to the [MemoryPool] while an action works on it.
public final class PinBatches {

  /// The number of pins per read, chosen so that large ones fit into one batch.
  private static final int READ_MAX = (int) (MemoryPool.batchBytes() / (64 << 10));

  private static final int SCAN_PAGE = 100;

  /// Limits the duration of one call that filters a scan.
  private static final int SCANNED_PER_RESULT = 100;

  private static final String CLIENT = "pin batches";

  /// An image exists as objects, encoded, and in a write batch while it is copied.
  private static final int COPIES = 3;

  private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);

  private PinBatches() {}

  /// Returns the next pins in the order of [PinStore#page]. The page ends early if its pins are
  /// large, so only an empty page marks the end.
  public static List<Pin> page(PinStore store, @Nullable Cid after, int max) {
    return page(store, KeyRange.ALL, after, max);
  }

  /// Returns the next pins of a range.
  public static List<Pin> page(PinStore store, KeyRange range, @Nullable Cid after, int max) {
    List<Pin> page = new ArrayList<>();
    long bytes = 0;
    while (page.size() < max && bytes < MemoryPool.batchBytes()) {
      Operation.check();
      // The pins are in hash order, so the first ones predict the size of the next.
      long largest = page.stream().mapToLong(Pin::heapBytes).max().orElse(64 << 10);
      int wanted = Math.clamp((MemoryPool.batchBytes() - bytes) / largest, 1, max - page.size());
      List<Pin> some = store.page(range, page.isEmpty() ? after : page.getLast().cid(), wanted);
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
      Operation.check();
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
      List<Cid> some = cids.subList(from, from + pins.size());
      charged(heapBytes(pins), () -> action.accept(some, pins));
      from += pins.size();
    }
  }

  /// Reads the images of pins as [MovablePinStore#images] does, and passes them to an action in
  /// batches. The pins do not tell how large their images are, because a pin contains only one of
  /// its requests.
  ///
  /// @throws ProblemException `pin_too_large` if the requests of one CID do not fit into memory
  public static void forEachImage(
      MovablePinStore store, List<Pin> pins, int events, Consumer<List<PinImage>> action) {
    List<PinImage> batch = new ArrayList<>();
    long bytes = 0;
    for (int from = 0, to; from < pins.size(); from = to) {
      Operation.check();
      int unread = unreadRequests(pins.get(from));
      for (to = from + 1; to < pins.size(); to++) {
        unread += unreadRequests(pins.get(to));
        if (unread > READ_MAX) {
          break;
        }
      }
      if (unreadRequests(pins.get(from)) > READ_MAX) {
        largeImage(store, pins.get(from), events, action);
      } else {
        for (PinImage image : store.images(pins.subList(from, to), events)) {
          batch.add(image);
          bytes += image.requests().stream().mapToLong(PinBatches::heapBytes).sum();
        }
      }
      if (!batch.isEmpty() && (bytes >= MemoryPool.batchBytes() || to == pins.size())) {
        charged(COPIES * bytes, () -> action.accept(List.copyOf(batch)));
        batch.clear();
        bytes = 0;
      }
    }
  }

  private static int unreadRequests(Pin pin) {
    return Math.max(0, pin.requests().size() - 1);
  }

  /// Measures the requests one at a time, and reserves their memory before it reads them together.
  private static void largeImage(
      MovablePinStore store, Pin pin, int events, Consumer<List<PinImage>> action) {
    long bytes = 0;
    for (RequestRef ref : pin.requests()) {
      Operation.check();
      PinRequest request = store.request(ref.id());
      bytes += request == null ? 0 : COPIES * heapBytes(request);
    }
    MemoryPool pool = MemoryPool.ofProcess();
    if (!pool.tryReserve(CLIENT, bytes, MEMORY_TIMEOUT)) {
      Operation.check();
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.LIMIT,
                  ErrorCodes.PIN_TOO_LARGE,
                  "the requests for one CID need more memory than is available; increase the heap,"
                      + " or remove some of the requests")
              .with("cid", pin.cid())
              .with("bytes", bytes));
    }
    try {
      action.accept(store.images(List.of(pin), events));
    } finally {
      pool.release(CLIENT, bytes);
    }
  }

  /// Charges without waiting, because a batch is small and background work must make progress.
  private static void charged(long bytes, Runnable work) {
    MemoryPool.ofProcess().charge(CLIENT, bytes);
    try {
      work.run();
    } finally {
      MemoryPool.ofProcess().release(CLIENT, bytes);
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

  /// Returns the [abridged][Pin#abridged] pin of each changed CID as of its last change or later,
  /// or null if it is gone. The followers of the feed on one server share the reads.
  public static Map<Cid, @Nullable Pin> changed(PinStore store, List<PinStore.PinChange> changes) {
    Map<Cid, PinStore.PinChange> latest = new LinkedHashMap<>();
    changes.forEach(change -> latest.put(change.cid(), change));
    Map<Cid, @Nullable Pin> pins = new LinkedHashMap<>();
    List<Cid> unread = new ArrayList<>();
    for (PinStore.PinChange change : latest.values()) {
      Pin recent = store.recentPin(change);
      pins.put(change.cid(), recent == null ? null : recent.abridged());
      if (recent == null && !change.removed()) {
        unread.add(change.cid());
      }
    }
    pins.putAll(byCid(store, unread));
    return pins;
  }

  /// Returns those of the pins that exist, [abridged][Pin#abridged].
  public static List<Pin> existing(PinStore store, List<Cid> cids) {
    List<Pin> pins = new ArrayList<>();
    for (Pin pin : abridged(store, cids)) {
      if (pin != null) {
        pins.add(pin);
      }
    }
    return pins;
  }

  /// Returns the [#existing] pins by their CIDs, in a mutable map.
  public static Map<Cid, Pin> byCid(PinStore store, List<Cid> cids) {
    Map<Cid, Pin> pins = new HashMap<>();
    existing(store, cids).forEach(pin -> pins.put(pin.cid(), pin));
    return pins;
  }

  private static long heapBytes(PinRequest request) {
    return 256L + request.spec().heapBytes();
  }

  private static long heapBytes(List<? extends @Nullable Pin> pins) {
    long bytes = 0;
    for (Pin pin : pins) {
      bytes += pin == null ? 0 : pin.heapBytes();
    }
    return bytes;
  }
}
