package dev.pinfold.pins.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.usage.Usage;
import dev.pinfold.pins.usage.UsageChange;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The closed days of the [UsageLedger] in the registry. There is one record per owner and month:
///
/// ```
/// 2026-11/42    {"days": {"2026-11-01": [pins, bytes, pin-seconds, "byte-seconds"]}}
/// ```
///
/// A day that is in a record is never changed. Days without usage are omitted.
public final class LedgerRecords {

  /// The registry kind of the monthly records.
  public static final String KIND = "usage";

  private static final String PROGRESS = "usage-ledger";

  /// The extent of the ledger.
  ///
  /// @param since the first day of the ledger
  /// @param firstOpen the first day that is not closed for all owners
  public record Progress(LocalDate since, LocalDate firstOpen) {}

  /// Receives an owner's change on an open day.
  @FunctionalInterface
  public interface OpenChange {
    void accept(int owner, LocalDate day, UsageChange change);
  }

  private final Registry registry;

  public LedgerRecords(Registry registry) {
    this.registry = registry;
  }

  /// Returns the extent of the ledger, or null if it has not been started.
  public @Nullable Progress progress() {
    byte[] json = RecordKind.SERVER.get(registry, PROGRESS);
    return json == null ? null : decode(json);
  }

  private static Progress decode(byte[] json) {
    ObjectNode node = RecordJson.read(json);
    return new Progress(
        LocalDate.parse(node.path("since").asText()),
        LocalDate.parse(node.path("first_open").asText()));
  }

  /// Starts the ledger on this day, or moves its first open day forward to it.
  Progress advance(LocalDate firstOpen) {
    return decode(
        Objects.requireNonNull(
            RecordKind.SERVER.update(
                registry,
                PROGRESS,
                json -> {
                  Progress old = json == null ? null : decode(json);
                  return old != null && !old.firstOpen().isBefore(firstOpen)
                      ? json
                      : RecordJson.write(
                          JsonNodeFactory.instance
                              .objectNode()
                              .put("since", (old == null ? firstOpen : old.since()).toString())
                              .put("first_open", firstOpen.toString()));
                })));
  }

  /// Visits the changes of all owners on all open days, including empty changes. A copy of the
  /// ledger needs them in addition to the records. Does nothing if the ledger has not been started.
  public void forEachOpenChange(PinStore store, LocalDate today, OpenChange visitor) {
    Progress progress = progress();
    if (progress == null) {
      return;
    }
    LocalDate first = progress.firstOpen();
    for (int owner = Owners.lastNumber(registry); owner > 0; owner--) {
      LocalDate day = first;
      for (UsageChange change : store.usage().read(owner, first, today).changes()) {
        visitor.accept(owner, day, change);
        day = day.plusDays(1);
      }
    }
  }

  /// Copies all monthly records to another registry.
  public void copyTo(Registry target) {
    RecordKind.USAGE.forEach(registry, (id, record) -> copy(id, record, target));
  }

  /// Copies the records to which days may have been added since the ledger had this progress.
  ///
  /// @param earlier null if the ledger had not been started
  public void copyClosedSince(@Nullable Progress earlier, LocalDate today, Registry target) {
    if (earlier == null || !earlier.firstOpen().isBefore(today)) {
      return;
    }
    int owners = Owners.lastNumber(registry);
    YearMonth month = YearMonth.from(earlier.firstOpen());
    for (; !month.isAfter(YearMonth.from(today)); month = month.plusMonths(1)) {
      for (int owner = 1; owner <= owners; owner++) {
        copy(id(owner, month), RecordKind.USAGE.get(registry, id(owner, month)), target);
      }
    }
  }

  private static void copy(String id, byte @Nullable [] record, Registry target) {
    if (record != null && !Arrays.equals(record, RecordKind.USAGE.get(target, id))) {
      RecordKind.USAGE.put(target, id, record);
    }
  }

  private static String id(int owner, YearMonth month) {
    return month + "/" + owner;
  }

  /// Returns an owner's recorded days of a month.
  List<UsageDay> days(int owner, YearMonth month) {
    byte[] json = RecordKind.USAGE.get(registry, id(owner, month));
    List<UsageDay> days = new ArrayList<>();
    if (json != null) {
      for (Map.Entry<String, JsonNode> day : RecordJson.read(json).path("days").properties()) {
        JsonNode values = day.getValue();
        days.add(
            new UsageDay(
                LocalDate.parse(day.getKey()),
                new Usage(values.path(0).asLong(), values.path(1).asLong()),
                values.path(2).asLong(),
                new BigInteger(values.path(3).asText())));
      }
    }
    return days;
  }

  /// Records days of one month, except those that another server has already recorded.
  void add(int owner, YearMonth month, List<UsageDay> days) {
    RecordKind.USAGE.update(
        registry,
        id(owner, month),
        json -> {
          ObjectNode record =
              json == null ? JsonNodeFactory.instance.objectNode() : RecordJson.read(json);
          ObjectNode recorded = record.withObjectProperty("days");
          for (UsageDay day : days) {
            if (!recorded.has(day.day().toString())) {
              recorded
                  .putArray(day.day().toString())
                  .add(day.end().pins())
                  .add(day.end().bytes())
                  .add(day.pinSeconds())
                  .add(day.byteSeconds().toString());
            }
          }
          return RecordJson.write(record);
        });
  }
}
