package dev.pinfold.contentbackup;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.contentbackup.ExportSlots.Rejection;
import dev.pinfold.contentbackup.ExportSlots.Result;
import dev.pinfold.contentbackup.archive.ContentArchive;
import dev.pinfold.contentbackup.archive.ContentOwners;
import dev.pinfold.contentbackup.archive.PackWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.work.BackupTransfers;
import java.io.InputStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/// Passes the body of an export to the archive, and records the result for the planner.
/// Thread-safe.
final class ExportReceiver {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  final LongAdder storedPins = new LongAdder();
  final LongAdder storedBytes = new LongAdder();
  final LongAdder rejectedPins = new LongAdder();

  private final Services services;
  private final ContentArchive archive;
  private final ExportSlots slots;

  /// The exports that are being received. A repeated request would reserve memory again.
  private final Set<String> receiving = ConcurrentHashMap.newKeySet();

  ExportReceiver(Services services, ContentArchive archive, ExportSlots slots) {
    this.services = services;
    this.archive = archive;
    this.slots = slots;
  }

  /// See [BackupTransfers#receive].
  Map<Cid, String> receive(String peer, String id, InputStream body) {
    BackupTransfers.Export export = slots.running(peer, id);
    if (export == null || !receiving.add(id)) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.NOT_FOUND,
              ErrorCodes.NOT_FOUND,
              "The server is not waiting for this export."));
    }
    Map<Cid, Rejection> rejected = new LinkedHashMap<>();
    Result result;
    try {
      result = store(export, new ExportFrames(body, whileRunning(peer, id)), rejected);
    } catch (ProblemException e) {
      boolean ofTarget = e.problem().code().equals(ErrorCodes.BACKUP_UNREACHABLE);
      slots.finish(peer, id, new Result(e.problem().message(), ofTarget, rejected));
      throw RestoreSource.withoutDetails(e);
    } finally {
      receiving.remove(id);
    }
    slots.finish(peer, id, result);
    Map<Cid, String> suspects = new LinkedHashMap<>();
    result
        .rejected()
        .forEach(
            (cid, why) -> {
              if (!why.permanent()) {
                suspects.put(cid, why.reason());
              }
            });
    return suspects;
  }

  /// @param rejected receives the rejected pins, and the pin that was being written at a failure
  private Result store(
      BackupTransfers.Export export, ExportFrames frames, Map<Cid, Rejection> rejected) {
    long pins = 0;
    long bytes = 0;
    try (PackWriter writer = archive.writer()) {
      for (Map.Entry<Cid, PinMode> pin : export.pins().entrySet()) {
        if (frames.broken() != null || services.pins().isDenied(pin.getKey())) {
          frames.next();
          continue;
        }
        PackWriter.Result added;
        try {
          added = writer.add(pin.getKey(), pin.getValue(), ownersOf(pin.getKey()), frames);
        } catch (ProblemException e) {
          rejected.put(pin.getKey(), new Rejection(e.problem().message(), false));
          throw e;
        }
        String cut = frames.next();
        switch (added.verdict()) {
          case STORED -> {
            pins++;
            bytes += added.bytes();
          }
          case INVALID ->
              rejected.put(pin.getKey(), new Rejection(cut == null ? added.reason() : cut, false));
          case UNVERIFIABLE -> rejected.put(pin.getKey(), new Rejection(added.reason(), true));
        }
      }
      writer.commit();
    }
    storedPins.add(pins);
    storedBytes.add(bytes);
    rejectedPins.add(rejected.size());
    Result result = new Result(Objects.requireNonNullElse(frames.broken(), ""), false, rejected);
    // A response before the end of the body would close the connection.
    int _ = frames.read();
    return result;
  }

  private ContentOwners ownersOf(Cid cid) {
    Pin pin = services.store().pin(cid);
    return pin == null ? ContentOwners.NONE : ContentOwners.of(pin, services.owners());
  }

  /// Ends an endless or trickling body once the planner has given the export up.
  private BooleanSupplier whileRunning(String peer, String id) {
    Interval checks = Interval.started(services.clock(), CHECK_INTERVAL);
    return () -> !checks.take() || slots.running(peer, id) != null;
  }
}
