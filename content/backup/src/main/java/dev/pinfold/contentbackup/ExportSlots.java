package dev.pinfold.contentbackup;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinMode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.work.BackupTransfers.Export;
import dev.pinfold.pins.work.BackupTransfers.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Stores one record for each peer whose agent can export, with its current export and the result.
/// The server that plans an export, the one that hands it out and the one that receives it can
/// therefore differ.
///
/// Thread-safe.
final class ExportSlots {
  private static final RecordTable<Stored> TABLE =
      RecordTable.of(RecordKind.CONTENT_EXPORTS, Stored.class);

  private static final int REASON_CHARS_MAX = 200;

  /// @param permanent whether no holder can provide content that the backup accepts
  record Rejection(String reason, boolean permanent) {}

  /// @param error the reason why the request failed, or an empty string
  /// @param targetFailed whether the error is the target's
  /// @param rejected includes the pin that was being transferred when the request failed
  record Result(String error, boolean targetFailed, Map<Cid, Rejection> rejected) {
    static Result failure(String error) {
      return new Result(error, false, Map.of());
    }
  }

  /// @param export null if the peer is idle
  /// @param result null while the export is running
  record Slot(@Nullable Export export, Duration timeout, @Nullable Result result) {
    static final Slot IDLE = new Slot(null, Duration.ZERO, null);

    @Nullable Export running() {
      return result == null ? export : null;
    }
  }

  /// The stored form of a [Slot]. `export` is empty if the peer is idle, and `error` is null
  /// without a result.
  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  private record Stored(
      String export,
      Duration timeoutMs,
      List<Root> pins,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String error,
      boolean targetFailed,
      List<Rejected> rejected) {}

  private record Root(Cid cid, boolean direct) {}

  private record Rejected(Cid cid, String reason, boolean permanent) {}

  private final Registry registry;

  ExportSlots(Registry registry) {
    this.registry = registry;
  }

  /// See [dev.pinfold.pins.work.BackupTransfers#heartbeat].
  @Nullable Export heartbeat(String peer, @Nullable Report report) {
    Stored stored = TABLE.get(registry, peer);
    if (stored == null) {
      if (report != null) {
        TABLE.putIfAbsent(registry, peer, encode(Slot.IDLE));
      }
      return null;
    }
    if (report == null) {
      remove(peer);
      return null;
    }
    Export export = decode(stored).running();
    if (export == null || !export.id().equals(report.id())) {
      return export;
    }
    if (!report.error().isEmpty()) {
      finish(peer, export.id(), Result.failure(report.error()));
    }
    return null;
  }

  /// Returns the export with this id if it is still running, and otherwise null.
  @Nullable Export running(String peer, String id) {
    Stored stored = TABLE.get(registry, peer);
    Export export = stored == null ? null : decode(stored).running();
    return export != null && export.id().equals(id) ? export : null;
  }

  Map<String, Slot> all() {
    Map<String, Slot> slots = new TreeMap<>();
    TABLE.forEach(registry, (peer, stored) -> slots.put(peer, decode(stored)));
    return slots;
  }

  Slot get(String peer) {
    return decode(TABLE.getOrDefault(registry, peer));
  }

  /// Returns false if the peer has another export.
  boolean start(String peer, Export export, Duration timeout) {
    Stored stored = change(peer, "", _ -> new Slot(export, timeout, null));
    return stored != null && stored.export.equals(export.id());
  }

  /// Records the result of an export, unless it has one.
  void finish(String peer, String id, Result result) {
    change(
        peer,
        id,
        old -> old.result() == null ? new Slot(old.export(), old.timeout(), result) : old);
  }

  void clear(String peer, String id) {
    change(peer, id, _ -> Slot.IDLE);
  }

  void remove(String peer) {
    TABLE.remove(registry, peer);
  }

  /// Changes a slot that has the export with this id, or no export if the id is empty.
  private @Nullable Stored change(String peer, String id, UnaryOperator<Slot> edit) {
    return TABLE.update(
        registry,
        peer,
        old -> old != null && old.export.equals(id) ? encode(edit.apply(decode(old))) : old);
  }

  private static Stored encode(Slot slot) {
    Export export = slot.export();
    Result result = slot.result();
    List<Root> pins = new ArrayList<>();
    List<Rejected> rejected = new ArrayList<>();
    if (export != null) {
      export.pins().forEach((cid, mode) -> pins.add(new Root(cid, mode == PinMode.DIRECT)));
    }
    if (result != null) {
      result.rejected.forEach(
          (cid, why) -> rejected.add(new Rejected(cid, printable(why.reason), why.permanent)));
    }
    return new Stored(
        export == null ? "" : export.id(),
        slot.timeout(),
        pins,
        result == null ? null : printable(result.error),
        result != null && result.targetFailed,
        rejected);
  }

  /// Hosts choose these texts, which appear in logs and on terminals.
  private static String printable(String reason) {
    return reason
        .substring(0, Math.min(reason.length(), REASON_CHARS_MAX))
        .replaceAll("[^ -~]", "?");
  }

  private static Slot decode(Stored stored) {
    if (stored.export.isEmpty()) {
      return Slot.IDLE;
    }
    Map<Cid, PinMode> pins = new LinkedHashMap<>();
    stored.pins.forEach(pin -> pins.put(pin.cid, pin.direct ? PinMode.DIRECT : PinMode.RECURSIVE));
    Map<Cid, Rejection> rejected = new LinkedHashMap<>();
    stored.rejected.forEach(pin -> rejected.put(pin.cid, new Rejection(pin.reason, pin.permanent)));
    return new Slot(
        new Export(stored.export, pins),
        stored.timeoutMs,
        stored.error == null ? null : new Result(stored.error, stored.targetFailed, rejected));
  }
}
