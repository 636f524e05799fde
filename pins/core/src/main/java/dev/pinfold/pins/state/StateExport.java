package dev.pinfold.pins.state;

import com.fasterxml.jackson.databind.JsonNode;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.pins.KeyRange;
import dev.pinfold.pins.MovablePinStore;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore.OperationPage;
import dev.pinfold.pins.move.Backend;
import dev.pinfold.pins.move.ChangedPins;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.service.LedgerRecords;
import dev.pinfold.pins.state.StateLine.Begin;
import dev.pinfold.pins.state.StateLine.End;
import dev.pinfold.pins.state.StateLine.Small;
import dev.pinfold.pins.usage.UsageChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Exports the full state of a store while it is in use. Each exported pin is internally
/// consistent, and the export includes every change acknowledged before its last pins were read.
///
/// Not thread-safe.
public final class StateExport {

  private static final int PINS = 500;
  private static final int CHUNK_BYTES = 1 << 20;

  private final Backend from;
  private final Consumer<byte[]> sink;
  private long lines;

  StateExport(Backend from, Consumer<byte[]> sink) {
    this.from = from;
    this.sink = sink;
  }

  /// Writes all lines.
  ///
  /// @param sink receives each line with its line break. A line above 1 MiB arrives in parts
  /// @throws ProblemException `changes_gone` if pins change faster than they are written;
  ///   `pin_too_large`
  public static void write(Backend from, Clock clock, Consumer<byte[]> sink) {
    new StateExport(from, sink).run(clock);
  }

  private void run(Clock clock) {
    Instant now = clock.instant();
    MovablePinStore pins = from.pins();
    pins.awaitSettled();
    ChangedPins changed = new ChangedPins(pins, pins.lastChange());
    line(StateLine.of(new Begin(StateLine.FORMAT, now, from.name(), pins.pinCount())));
    List<Pin> page = PinBatches.page(pins, null, PINS);
    while (!page.isEmpty()) {
      images(page);
      page = PinBatches.page(pins, page.getLast().cid(), PINS);
    }
    changed.catchUp(this::again);
    operations();
    Stream.of(RecordKind.values())
        .filter(kind -> kind.isExported() && kind != RecordKind.USAGE)
        .forEach(kind -> records(kind, KeyRange.ALL));
    // Open days come first: if one is closed meanwhile, the records below contain it.
    new LedgerRecords(from.registry())
        .forEachOpenChange(pins, UsageChange.dayOf(clock.instant()), this::openDay);
    records(RecordKind.USAGE, KeyRange.ALL);

    // Owners that came meanwhile may have pins already.
    changed.catchUp(this::again);
    line(StateLine.of(new End(lines)));
  }

  void operations() {

    // The outcomes of a removed owner contain pin names, and nobody can retry them.
    Set<String> removed = new HashSet<>();
    RecordKind.FORMER_OWNERS.forEach(from.registry(), (number, _) -> removed.add(number));
    String token = null;
    do {
      OperationPage operations = from.pins().operations(Instant.EPOCH, PINS, token);
      operations.operations().stream()
          .filter(past -> !removed.contains(Integer.toString(past.operation().owner())))
          .forEach(operation -> line(StateLine.of(operation)));
      token = operations.next();
    } while (token != null);
  }

  /// Writes pins as they are now.
  private void again(List<Cid> cids) {
    PinBatches.forEach(from.pins(), cids, this::write);
  }

  private void write(List<Cid> cids, List<@Nullable Pin> now) {
    for (int i = 0; i < cids.size(); i++) {
      if (now.get(i) == null) {
        line(StateLine.gone(cids.get(i)));
      }
    }
    // One that is changing comes again with its next change.
    images(now.stream().filter(Objects::nonNull).toList());
  }

  /// Writes pins, except those that have changed since they were read.
  private void images(List<Pin> pins) {
    PinBatches.forEachImage(
        from.pins(),
        pins,
        PinImage.EVENTS_MAX,
        images -> images.forEach(image -> line(StateLine.of(image))));
  }

  private void openDay(int owner, LocalDate day, UsageChange change) {
    if (!change.equals(UsageChange.NONE)) {
      JsonNode values = StateJson.MAPPER.valueToTree(change.values());
      line(StateLine.of(new Small(StateLine.OPEN_DAY, owner + "/" + day, values)));
    }
  }

  void records(RecordKind kind, KeyRange range) {
    kind.forEach(
        from.registry(),
        range,
        (id, value) -> line(StateLine.of(new Small(kind.storedName(), id, tree(value)))));
  }

  static JsonNode tree(byte[] json) {
    try {
      return StateJson.MAPPER.readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException("a registry record is not valid JSON", e);
    }
  }

  private void line(StateLine line) {
    byte[] json = StateJson.write(line);
    int from = 0;
    for (; json.length - from > CHUNK_BYTES; from += CHUNK_BYTES) {
      sink.accept(Arrays.copyOfRange(json, from, from + CHUNK_BYTES));
    }
    byte[] last = Arrays.copyOfRange(json, from, json.length + 1);
    last[last.length - 1] = '\n';
    sink.accept(last);
    lines++;
  }
}
