package dev.pinfold.pins.state;

import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.MemoryPool;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.PastOperation;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.Share;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.records.RecordIndex;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.service.RestoreMark;
import dev.pinfold.pins.state.ImportStages.Stage;
import dev.pinfold.pins.state.StateLine.Begin;
import dev.pinfold.pins.state.StateLine.End;
import dev.pinfold.pins.state.StateLine.Small;
import dev.pinfold.pins.usage.UsageChange;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Imports a [StateExport] or [BackupLines] into an empty store that is not in use.
///
/// The store is marked as incomplete until the import finishes, and [#requireWhole] rejects it. An
/// interrupted import must be repeated from the start with the same file.
///
/// Not thread-safe.
public final class StateImport {

  private static final int BATCH = 500;
  private static final String MARK = "restoring";

  /// The mark of an unfinished import: the time of the export.
  private record Importing(@JsonValue String state) {}

  private static final RecordTable<Importing> MARKS =
      RecordTable.of(RecordKind.SERVER, Importing.class);

  private static final String SHARES = " with shares: ";

  private final Backend into;
  private final Share share;

  /// Selects the pins whose archived changes are applied.
  private final Predicate<Cid> ownPins;

  private final Consumer<String> notes;
  private final Map<Cid, PinImage> pins = new LinkedHashMap<>();
  private final List<PastOperation> operations = new ArrayList<>();

  /// The last value of each record, by kind and id. Archived changes often repeat a record.
  private final Map<List<String>, Small> records = new LinkedHashMap<>();

  private final UsageReplay usage = new UsageReplay();
  private long lines;
  private long batchBytes;

  /// The store's bulk load, if it offers one. It takes the pins at the start of the export.
  private @Nullable BulkLoad load;

  private StateImport(Backend into, Share share, Predicate<Cid> ownPins, Consumer<String> notes) {
    this.notes = notes;
    this.into = into;
    this.share = share;
    this.ownPins = ownPins;
  }

  /// What was put.
  ///
  /// @param at when the state was exported
  public record Restored(Instant at, long pins) {}

  /// Imports all lines.
  ///
  /// @param progress receives the number of lines processed so far
  /// @throws ProblemException `target_not_empty`, `state_unreadable`, `state_newer`,
  ///   `state_cut_off`
  /// @throws IOException if reading fails
  public static Restored run(InputStream in, Backend into, LongConsumer progress)
      throws IOException {
    return run(in, into, progress, () -> {});
  }

  /// Imports all lines, and checks the result before the store is marked as complete.
  ///
  /// @param check throws to leave the store incomplete
  public static Restored run(InputStream in, Backend into, LongConsumer progress, Runnable check)
      throws IOException {
    return run(in, into, progress, check, RestoreMark.Role.COPY);
  }

  /// Imports and checks all lines, and gives the restored store a role.
  public static Restored run(
      InputStream in, Backend into, LongConsumer progress, Runnable check, RestoreMark.Role role)
      throws IOException {
    return run(in, into, Share.WHOLE, progress, _ -> {}, check, role);
  }

  /// Imports one share of a backup, and returns when all shares have finished. Only the first runs
  /// the check.
  ///
  /// @param in the share's pins and records, and all usage and archived changes
  /// @param notes receives a message about once a minute while other shares are awaited
  public static Restored run(
      InputStream in,
      Backend into,
      Share share,
      LongConsumer progress,
      Consumer<String> notes,
      Runnable check,
      RestoreMark.Role role)
      throws IOException {
    Predicate<Cid> own = cid -> share.isWhole() || share.contains(KeyRange.keyOf(cid.toString()));
    return new StateImport(into, share, own, notes).put(in, progress, check, role);
  }

  /// Imports some parts of a backup for a test, and only the archived changes of their pins.
  public static void sample(
      InputStream in, Backend into, Predicate<Cid> sampled, LongConsumer progress)
      throws IOException {
    new StateImport(into, Share.WHOLE, sampled, _ -> {})
        .put(in, progress, () -> {}, RestoreMark.Role.COPY);
  }

  /// Marks an empty store as incomplete before the export is opened, so that no server starts on it
  /// if that fails.
  ///
  /// @throws ProblemException `target_not_empty`
  public static void begin(Backend into) {
    requireEmpty(into, stored -> stored != null);
    MARKS.putIfAbsent(into.registry(), MARK, new Importing("not started"));
  }

  /// Refuses a store that got only a part of a state.
  ///
  /// @throws ProblemException `store_incomplete`
  public static void requireWhole(Backend store) {
    if (MARKS.get(store.registry(), MARK) != null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.STORE_INCOMPLETE,
                  "the store is incomplete because a restore did not finish; run the restore"
                      + " again from the same file or backup")
              .with("store", store.name()));
    }
  }

  private Restored put(InputStream in, LongConsumer progress, Runnable check, RestoreMark.Role role)
      throws IOException {
    try (MappingIterator<StateLine> read =
        StateJson.MAPPER.readerFor(StateLine.class).readValues(in)) {
      StateLine first = read.hasNextValue() ? read.nextValue() : null;
      Begin begin = first == null ? null : first.begin();
      if (begin == null) {
        throw unreadable("the first line is not the header of a state export", null);
      }
      if (begin.format() > StateLine.BACKUP_FORMAT) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.INVALID,
                    ErrorCodes.STATE_NEWER,
                    "a newer version of Pinfold wrote this export; restore it with that version")
                .with("format", begin.format()));
      }
      lines = 1;
      String state = begin.at() + (share.isWhole() ? "" : SHARES + share.count());
      mark(state);
      ImportStages stages =
          new ImportStages(
              into.registry(),
              share,
              state,
              () -> !MARKS.contains(into.registry(), MARK),
              () -> progress.accept(lines),
              notes);
      load = stages.isDue(Stage.PARTS) ? into.pins().bulkLoad() : null;

      boolean complete = false;
      // In a backup, archived changes follow the end of the export.
      boolean continues = begin.format() >= StateLine.BACKUP_FORMAT;
      while ((!complete || continues) && read.hasNextValue()) {
        StateLine line = read.nextValue();
        End end = line.end();
        PinImage image = line.pin();
        if (image == null || image.pin() == null) {
          finishLoad(progress);
        }
        if (end == null) {
          if (isUsage(line.record())
              ? share.contains(KeyRange.keyOfOwner(owner(Objects.requireNonNull(line.record()))))
              : complete ? stages.isDue(Stage.CHANGES) && isOwn(line) : stages.isDue(Stage.PARTS)) {
            take(line);
          }
          lines++;
          progress.accept(lines);
        } else if (end.lines() == lines) {
          complete = true;
          flush();
          stages.finish(Stage.PARTS);
        } else {
          break;
        }
      }
      flush();
      if (!complete) {
        throw new ProblemException(
            Problem.of(
                    Problem.Kind.INVALID,
                    ErrorCodes.STATE_CUT_OFF,
                    "the export is truncated or lines are missing; use a complete file")
                .with("lines", lines));
      }
      stages.finish(Stage.CHANGES);
      if (stages.isDue(Stage.USAGE)) {
        usage.install(into.pins());
      }
      stages.finish(Stage.USAGE);
      long found = into.pins().pinCount();
      if (share.index() == 0) {
        check.run();
        RestoreMark.set(into.registry(), begin.at(), role);
        MARKS.remove(into.registry(), MARK);
        stages.clear();
      } else {
        stages.awaitCompletion();
      }
      return new Restored(begin.at(), found);

    } catch (JsonProcessingException e) {
      throw unreadable(e.getOriginalMessage(), e);
    } finally {
      if (load != null) {
        load.close();
      }
    }
  }

  private static boolean isUsage(@Nullable Small record) {
    return record != null
        && (record.kind().equals(UsageReplay.READING) || record.kind().equals(UsageReplay.CHARGE));
  }

  /// Returns whether this import applies an archived change.
  private boolean isOwn(StateLine line) {
    if (line.record() != null) {
      return share.contains(KeyRange.keyOf(line.record().id()));
    }
    Cid cid =
        line.pin() != null
            ? line.pin().cid()
            : line.delta() != null
                ? line.delta().changed().cid()
                : line.operation() != null ? line.operation().cid() : line.gone();
    return cid != null && ownPins.test(cid);
  }

  private void finishLoad(LongConsumer progress) {
    try (BulkLoad open = load) {
      load = null;
      while (open != null && open.step()) {
        progress.accept(lines);
      }
    }
  }

  private ProblemException unreadable(String reason, @Nullable Exception cause) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.INVALID,
                ErrorCodes.STATE_UNREADABLE,
                "the file is corrupt or was not written by \"pinfold export --all\"")
            .with("line", lines + 1)
            .with("reason", reason),
        cause);
  }

  /// Marks the store, which must be empty unless it has a part of the same state.
  private void mark(String state) {
    Importing ours = new Importing(state);
    requireEmpty(
        into, stored -> stored != null && (stored.equals(ours) || stored.state().contains(SHARES)));
    MARKS.update(
        into.registry(),
        MARK,
        stored -> {
          if (stored != null && stored.state().contains(SHARES) && !stored.equals(ours)) {
            throw new ProblemException(
                Problem.of(
                        Problem.Kind.CONFLICT,
                        ErrorCodes.TARGET_NOT_EMPTY,
                        "another restore into this keyspace has not finished: give all machines the same --to and the same number of shares, or drop the keyspace and create it again")
                    .with("unfinished", stored.state())
                    .with("requested", state));
          }
          return ours;
        });
    RecordIndex.invalidateAll(into.registry());
  }

  /// @param resumes tests the store's mark, which is read last because other machines write it
  ///   first
  private static void requireEmpty(Backend into, Predicate<@Nullable Importing> resumes) {
    long there = into.pins().pinCount();
    boolean used = there > 0 || !RecordKind.OWNERS.list(into.registry(), "", 1).isEmpty();
    if (used && !resumes.test(MARKS.get(into.registry(), MARK))) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.TARGET_NOT_EMPTY,
                  "the store already contains pins or owners; restore into an empty store")
              .with("pins", there));
    }
  }

  private void take(StateLine line) throws JsonProcessingException {
    PinImage image = line.pin();
    PinDelta delta = line.delta();
    Cid gone = line.gone();
    PastOperation operation = line.operation();
    Small small = line.record();
    if (image != null && load != null) {
      // An earlier attempt may have added all pins already.
      if (load.isReading()) {
        load.add(image);
      }
    } else if (image != null) {
      add(image);
    } else if (delta != null) {
      apply(delta);
    } else if (gone != null) {
      pins.remove(gone);
      Pin old = into.pins().pin(gone);
      if (old != null) {
        pins.put(gone, PinImage.gone(gone, List.of(), old.version() + 1));
      }
    } else if (operation != null) {
      operations.add(operation);
    } else if (small != null && small.kind().equals(StateLine.OPEN_DAY)) {
      installOpenDay(small);
    } else if (small != null && small.kind().equals(UsageReplay.READING)) {
      usage.add(
          owner(small), StateJson.MAPPER.treeToValue(small.value(), UsageReplay.Reading.class));
    } else if (small != null && small.kind().equals(UsageReplay.CHARGE)) {
      usage.add(
          owner(small), StateJson.MAPPER.treeToValue(small.value(), UsageReplay.Charge.class));
    } else if (small != null) {
      records.put(List.of(small.kind(), small.id()), small);
      batchBytes += bytes(small).length;
    }
    if (pins.size() + operations.size() + records.size() >= BATCH
        || batchBytes >= MemoryPool.batchBytes()) {
      flush();
    }
  }

  private void add(PinImage image) {
    batchBytes += heapBytes(image) - heapBytes(pins.put(image.cid(), image));
  }

  private static long heapBytes(@Nullable PinImage image) {
    return image == null
        ? 0
        : image.requests().stream().mapToLong(request -> request.spec().heapBytes()).sum();
  }

  /// Applies a change, unless the full backup was read after it or after the removal of its pin.
  private void apply(PinDelta delta) {
    PinImage pending = pins.get(delta.changed().cid());
    Pin pin = pending == null ? into.pins().pin(delta.changed().cid()) : pending.pin();
    if (pin != null && pin.version() < delta.changed().version()) {
      add(
          delta.applyTo(
              pending == null ? into.pins().images(List.of(pin), 0).getFirst() : pending));
    }
  }

  private int owner(Small small) {
    try {
      return Integer.parseInt(small.id());
    } catch (NumberFormatException e) {
      throw unreadable("a usage line has an invalid owner", e);
    }
  }

  private void installOpenDay(Small small) {
    String[] id = small.id().split("/", 2);
    long[] values = small.value().valueStream().mapToLong(JsonNode::asLong).toArray();
    if (id.length != 2 || values.length != UsageChange.VALUES) {
      throw unreadable("a usage change is malformed", null);
    }
    try {
      into.pins()
          .usage()
          .install(Integer.parseInt(id[0]), LocalDate.parse(id[1]), UsageChange.of(values));
    } catch (NumberFormatException | DateTimeParseException e) {
      throw unreadable("a usage change has an invalid owner or day", e);
    }
  }

  private static byte[] bytes(Small small) {
    try {
      return StateJson.MAPPER.writeValueAsBytes(small.value());
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException("cannot serialize an imported record", e);
    }
  }

  private void flush() {
    into.pins().install(List.copyOf(pins.values()));
    into.pins().installOperations(List.copyOf(operations));
    for (Small small : records.values()) {
      if (small.value().isNull()) {
        into.registry().remove(small.kind(), small.id());
      } else {
        into.registry().put(small.kind(), small.id(), bytes(small));
      }
    }
    records.clear();
    pins.clear();
    operations.clear();
    batchBytes = 0;
  }
}
