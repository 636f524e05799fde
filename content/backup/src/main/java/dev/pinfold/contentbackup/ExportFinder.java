package dev.pinfold.contentbackup;

import dev.pinfold.contentbackup.archive.ArchivedPin;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.background.FeedFollower;
import dev.pinfold.pins.background.Listing;
import dev.pinfold.pins.background.Pacer;
import dev.pinfold.pins.background.Walk;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Fills the [ExportQueue] with the pins of one range, from the change feed, and from scans of its
/// pins. It compares each pin with the archive, so nothing else records what is backed up. It also
/// adds new owners to the archive's index.
///
/// Not thread-safe.
final class ExportFinder {

  /// A pass reads at most this many pages per call.
  private static final int PASS_PAGES = 20;

  /// A periodic pass finds the pins that no event announces, for example after a denylist has
  /// shrunk.
  private static final Duration PASS_INTERVAL = Duration.ofDays(1);

  private static final Duration PASS_INTERVAL_AFTER_DROP = Duration.ofMinutes(10);

  /// A changed pin with an older replica belongs to the backfill.
  private static final Duration NEW = Duration.ofHours(1);

  private static final Duration FEED_LAG = Duration.ofMinutes(1);

  /// Limits a size that a host has reported, so that no sum overflows.
  private static final long BYTES_MAX = 1L << 44;

  private final Services services;
  private final PinStore store;
  private final KeyRange range;
  private final ContentArchive archive;
  private final ExportQueue queue;
  private final Instant created;

  private final FeedFollower<Pin> follower;
  private long generation;
  private boolean behind;
  private long passEndedAt;

  ExportFinder(Services services, ContentArchive archive, ExportQueue queue, KeyRange range) {
    this.range = range;
    this.services = services;
    this.store = services.store();
    this.archive = archive;
    this.queue = queue;
    this.created = services.clock().instant();
    this.generation = archive.generation();
    Listing<Pin> pins = Listing.pins(store, range);
    Listing<Pin> announced =
        (after, max) -> {
          if (after == null) {
            queue.passStarted(range);
          }
          return pins.read(after, max);
        };
    Walk<Pin> pass =
        new Walk<>(store, announced, Walk.PAGE, services.clock())
            .limitedBy(new Pacer.Budget(services.clock()));
    // The pass finds the pins that the previous holder had in its queue.
    this.follower =
        new FeedFollower<>(store, range, pass, services.clock()).startAt(store.lastChange());
  }

  KeyRange range() {
    return range;
  }

  boolean contains(Cid cid) {
    return range.level() == 0 || range.contains(store.keyOf(cid));
  }

  boolean isScanning() {
    return follower.isScanning() || behind;
  }

  /// Reads a page of the change feed, and returns whether another one can be read at once.
  boolean followFeed(long now) {
    behind = !queue.hasRoom(false);
    if (behind) {
      return false;
    }
    Instant recently = services.clock().instant().minus(NEW);
    behind =
        follower.follow(changes ->
            examine(
                PinBatches.changed(store, changes), pin -> hasReplicaBefore(pin, recently), now));
    return behind;
  }

  /// Continues the pass.
  void search(long now) {

    long current = archive.generation();
    passEndedAt = follower.isScanning() ? now : passEndedAt;
    Duration interval = queue.hasDropped(range) ? PASS_INTERVAL_AFTER_DROP : PASS_INTERVAL;
    if (current != generation || now - passEndedAt >= interval.toMillis()) {
      follower.rescan();
    }
    generation = current;
    // The pass may reach a new pin before the change feed does.
    Instant recently =
        Collections.max(List.of(created, services.clock().instant().minus(FEED_LAG)));
    Predicate<Pin> backfill = pin -> !queue.hasRoom(false) || hasReplicaBefore(pin, recently);
    boolean more = true;
    for (int i = 0; i < PASS_PAGES && more && queue.hasRoom(true); i++) {
      more =
          follower.scan(pins -> {
            Map<Cid, ArchivedPin> copies = copies(pins.stream());
            pins.forEach(pin -> examine(pin, copies.get(pin.cid()), backfill.test(pin), now));
          });
    }
  }

  private static boolean hasReplicaBefore(Pin pin, Instant time) {
    return pin.placements().values().stream()
        .anyMatch(
            each -> each.status() == PlacementStatus.PINNED && each.observed().isBefore(time));
  }

  /// Reads those of some pins again that are in the range, and adds them to the queue or removes
  /// them.
  void refresh(List<Cid> some, long now) {
    List<Cid> cids = some.stream().filter(this::contains).toList();
    Map<Cid, @Nullable Pin> pins = new LinkedHashMap<>();
    cids.forEach(cid -> pins.put(cid, null));
    pins.putAll(PinBatches.byCid(store, cids));
    examine(pins, _ -> false, now);
  }

  private void examine(Map<Cid, @Nullable Pin> pins, Predicate<Pin> backfill, long now) {
    Map<Cid, ArchivedPin> copies = copies(pins.values().stream().filter(Objects::nonNull));
    pins.forEach((cid, pin) -> {
      if (pin == null) {
        queue.remove(cid);
      } else if (backfill.test(pin) && !queue.hasRoom(true) && queue.get(cid) == null) {
        follower.rescan();
      } else {
        examine(pin, copies.get(cid), backfill.test(pin), now);
      }
    });
  }

  private Map<Cid, ArchivedPin> copies(Stream<Pin> pins) {
    return archive.recordOwners(pins.filter(pin -> !holders(pin).isEmpty()).toList());
  }

  private static List<String> holders(Pin pin) {
    return pin.placements().entrySet().stream()
        .filter(each -> each.getValue().status() == PlacementStatus.PINNED)
        .map(each -> each.getKey().intern())
        .toList();
  }

  private void examine(Pin pin, @Nullable ArchivedPin copy, boolean backfill, long now) {
    List<String> holders = holders(pin);
    PinMode mode = archive.coverage().mode(pin);
    if (holders.isEmpty() || mode == null || !needsExport(pin.cid(), mode, copy)) {
      queue.remove(pin.cid());
      return;
    }
    ExportQueue.Entry entry =
        queue.add(pin.cid(), range, mode, backfill, services.clock().instant(), now);
    entry.holders = holders;
    entry.bytes = Math.min(pin.size(), BYTES_MAX);
  }

  private boolean needsExport(Cid cid, PinMode mode, @Nullable ArchivedPin copy) {
    return !services.pins().isDenied(cid) && (copy == null || copy.damaged() || !copy.covers(mode));
  }
}
