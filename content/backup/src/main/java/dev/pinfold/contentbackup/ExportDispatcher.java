package dev.pinfold.contentbackup;

import dev.pinfold.base.Seldom;
import dev.pinfold.contentbackup.ExportQueue.Entry;
import dev.pinfold.contentbackup.ExportSlots.Rejection;
import dev.pinfold.contentbackup.ExportSlots.Result;
import dev.pinfold.contentbackup.ExportSlots.Slot;
import dev.pinfold.contentbackup.archive.ArchivedPin;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.Confirmations;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.work.BackupTransfers.Export;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Assigns the queued pins to holders, and collects the results. It supervises the exports whose
/// first pin is in a range of this server, also those of an earlier holder. Times are monotonic, in
/// milliseconds.
///
/// Not thread-safe.
final class ExportDispatcher {
  private static final Logger LOG = System.getLogger(ExportDispatcher.class.getName());

  /// The exports that one server supervises. Each reserves memory on a server, and at most one of
  /// them belongs to the backfill.
  private static final int RUNNING_MAX = 4;

  private static final Duration PEER_PAUSE = Duration.ofSeconds(5);
  private static final Duration FAILED_RETRY_MAX = Duration.ofSeconds(30);
  private static final Duration REJECTED_RETRY_MAX = Duration.ofMinutes(10);
  private static final long LARGE_MILLIS = Duration.ofMinutes(6).toMillis();
  private static final long LIST_MILLIS_PER_SERVER = 400;
  private static final Result TIMED_OUT =
      Result.failure(
          "the export timed out; check that the server of the peer's agent has backup.content.to");

  private record Started(String id, long at) {}

  private final Services services;
  private final ContentArchive archive;
  private final ExportSlots slots;
  private final ExportQueue queue;

  private final ExportBatches batches;
  private final Seldom throttle = new Seldom();
  private final Map<String, Started> started = new HashMap<>();
  private final Map<String, Long> pausedUntil = new HashMap<>();

  /// The peers whose last export failed.
  private final Set<String> failing = new HashSet<>();

  private @Nullable Instant progressed;
  private List<ExportFinder> finders = List.of();
  private double share = 1;

  /// The slots of all peers, which are listed less often the more servers do so.
  private Map<String, Slot> all = new TreeMap<>();

  private long listDueAt = Long.MIN_VALUE;

  ExportDispatcher(
      Services services,
      ContentArchive archive,
      ExportSlots slots,
      ExportQueue queue,
      ExportBatches batches) {
    this.services = services;
    this.archive = archive;
    this.slots = slots;
    this.queue = queue;

    this.batches = batches;
  }

  /// Collects and starts exports, and returns the backlog.
  ///
  /// @param heldShare the fraction of all pins that the finders cover
  ContentBackup.Backlog step(List<ExportFinder> held, double heldShare, long now) {
    boolean acquired = !finders.containsAll(held);
    finders = held;
    share = heldShare;
    if (acquired || (now >= listDueAt && !(queue.entries().isEmpty() && started.isEmpty()))) {
      all = slots.all();
      listDueAt = now + LIST_MILLIS_PER_SERVER * services.ranges().count();
    } else {
      started.keySet().forEach(peer -> all.put(peer, slots.get(peer)));
    }
    Confirmations peers = services.peers().confirmations();
    Set<String> exporters = new HashSet<>();
    Map<String, Export> running = new HashMap<>();
    Map.copyOf(all)
        .forEach((peer, slot) -> {
          Export export = slot.export();
          if (export != null
              && !(isOwn(export) && collect(peer, slot, export, peers.isLive(peer), now))) {
            running.put(peer, export);
          }
          if (peers.isLive(peer)) {
            exporters.add(peer);
          } else if (services.peers().find(peer) == null) {
            slots.remove(peer);
            all.remove(peer);
          }
        });
    started.keySet().removeIf(peer -> !running.containsKey(peer) || !isOwn(running.get(peer)));
    failing.retainAll(all.keySet());
    pausedUntil.values().removeIf(until -> until <= now);
    if (archive.isReady() && archive.isWritable()) {
      dispatch(exporters, running, now);
    }
    if (batches.isThrottled(now) && !queue.entries().isEmpty()) {
      progressed = services.clock().instant();
    }
    return queue.review(exporters, progressed, finders.stream().anyMatch(ExportFinder::isScanning));
  }

  private boolean isOwn(Export export) {
    return export.pins().keySet().stream()
        .limit(1)
        .allMatch(cid -> finders.stream().anyMatch(finder -> finder.contains(cid)));
  }

  private void refresh(List<Cid> cids, long now) {
    finders.forEach(finder -> finder.refresh(cids, now));
  }

  /// Returns whether an export has ended.
  private boolean collect(String peer, Slot slot, Export export, boolean live, long now) {
    long startedAt =
        started
            .merge(
                peer,
                new Started(export.id(), now),
                (old, fresh) -> old.id().equals(fresh.id()) ? old : fresh)
            .at();
    Result result = slot.result();
    if (result == null) {
      if (live && now - startedAt < slot.timeout().toMillis()) {
        // Only a large export has a timeout that lets it get here.
        if (now - startedAt > LARGE_MILLIS) {
          progressed = services.clock().instant();
        }
        return false;
      }
      result = live ? TIMED_OUT : Result.failure("the peer is down");
    }
    if (result.error().isEmpty()) {
      failing.remove(peer);
    } else {
      // A single pin has its own backoff, and one failure may be the fault of one pin.
      if (!isRetryOfOnePin(export) && !failing.add(peer)) {
        pausedUntil.put(peer, now + PEER_PAUSE.toMillis());
      }
      warn(
          "failed", "an export to the content backup failed: peer=" + peer + ": " + result.error());
    }
    for (Cid cid : export.pins().keySet()) {
      Entry entry = queue.get(cid);
      if (entry != null && entry.mode == export.pins().get(cid)) {
        settle(entry, peer, result, export.pins().size(), startedAt, now);
      }
    }
    // The manifests list only some owners, and others may have joined during the export.
    refresh(export.pins().keySet().stream().filter(cid -> queue.get(cid) == null).toList(), now);
    slots.clear(peer, export.id());
    all.put(peer, Slot.IDLE);
    return true;
  }

  private boolean isRetryOfOnePin(Export export) {
    return export.pins().keySet().stream()
        .map(queue::get)
        .allMatch(entry -> entry != null && entry.batchMax == 1);
  }

  /// A pin that caused a failure is retried alone. If the cause is unknown, the export is halved.
  private void settle(Entry entry, String peer, Result result, int pins, long startedAt, long now) {
    ArchivedPin copy = archive.lookup(entry.cid);
    Rejection rejection = result.rejected().get(entry.cid);
    if (copy != null && !copy.damaged() && copy.covers(entry.mode)) {
      queue.remove(entry.cid);
      progressed = services.clock().instant();
      if (entry.backfill) {
        // The servers divide the backfill's rate.
        batches.charge((long) ((double) copy.bytes() / share), startedAt);
      }
    } else if (rejection != null) {
      entry.batchMax = result.error().isEmpty() ? entry.batchMax : 1;
      entry.targetFailed = result.targetFailed() && !rejection.permanent();
      entry.fail(
          peer, rejection, result.targetFailed() ? FAILED_RETRY_MAX : REJECTED_RETRY_MAX, now);
      warn(
          "rejected",
          "the content backup rejected a pin: cid=%s peer=%s: %s"
              .formatted(entry.cid, peer, rejection.reason()));
    } else if (result.error().isEmpty() || result.rejected().isEmpty()) {
      entry.batchMax = Math.ceilDiv(pins, 2);
      entry.targetFailed = result.targetFailed();
      entry.timeouts += result.equals(TIMED_OUT) ? 1 : 0;
      String reason = result.error().isEmpty() ? "the pin was not stored" : result.error();
      entry.fail(peer, new Rejection(reason, false), FAILED_RETRY_MAX, now);
    }
  }

  private void dispatch(Set<String> exporters, Map<String, Export> running, long now) {
    Set<Cid> taken = new HashSet<>();
    running.values().forEach(export -> taken.addAll(export.pins().keySet()));
    // The holders of the oldest pins come first.
    Map<String, List<Entry>> offers = new LinkedHashMap<>();
    boolean backfilling = false;
    for (Entry entry : queue.entries()) {
      if (taken.contains(entry.cid)) {
        backfilling |= entry.backfill;
      } else {
        entry.candidates(exporters, now).stream()
            .filter(peer -> !running.containsKey(peer) && !pausedUntil.containsKey(peer))
            .limit(RUNNING_MAX)
            .forEach(peer -> offers.computeIfAbsent(peer, _ -> new ArrayList<>()).add(entry));
      }
    }
    for (Map.Entry<String, List<Entry>> offer : offers.entrySet()) {
      offer.getValue().removeIf(entry -> taken.contains(entry.cid));
      List<Entry> batch =
          started.size() < RUNNING_MAX
              ? batches.select(offer.getValue(), !backfilling, now)
              : List.of();
      if (!batch.isEmpty()) {
        batch.forEach(entry -> taken.add(entry.cid));
        backfilling |= batch.getFirst().backfill;
        start(offer.getKey(), batch, now);
      }
    }
  }

  private void start(String peer, List<Entry> batch, long now) {
    // A pin may have been denied, or stored under its other CID version.
    refresh(batch.stream().map(entry -> entry.cid).toList(), now);
    Map<Cid, PinMode> pins = new LinkedHashMap<>();
    for (Entry entry : batch) {
      if (entry.equals(queue.get(entry.cid)) && entry.holders.contains(peer)) {
        pins.put(entry.cid, entry.mode);
      }
    }
    if (!pins.isEmpty()) {
      Export export = new Export(UUID.randomUUID().toString(), pins);
      if (slots.start(peer, export, ExportBatches.timeout(batch))) {
        started.put(peer, new Started(export.id(), now));
        services.work().requestHeartbeat(peer);
      } else {
        all.put(peer, slots.get(peer));
      }
    }
  }

  private void warn(String kind, String line) {
    throttle.say(kind, more -> LOG.log(Level.WARNING, line + more));
  }
}
