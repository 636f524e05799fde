package dev.pinfold.pins.egress;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import dev.pinfold.pins.usage.UsageChange;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Records which owners are near or at their egress quota. Each owner is warned once per month,
/// quota and level.
///
/// Thread-safe.
public final class EgressWarnings {
  private static final String PREFIX = "egress-warning ";
  private static final int NAMES_MAX = 10;

  /// The part of its quota that an owner has used. The names are stored.
  public enum Level {
    OK,
    /// At least 80%.
    WARNING,
    EXCEEDED;

    /// Returns the level for the bytes of a month.
    ///
    /// @param allowed 0 for no limit
    public static Level of(long used, long allowed) {
      if (allowed == 0 || used < allowed - allowed / 5) {
        return OK;
      }
      return used < allowed ? WARNING : EXCEEDED;
    }

    /// Returns the name in the API.
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// An owner's last warning.
  ///
  /// @param month the first day of the UTC month
  /// @param used the month's bytes at the time of the warning
  public record Warning(LocalDate month, Level level, long used, long allowed) {}

  private static final RecordTable<Warning> WARNINGS =
      RecordTable.of(RecordKind.SERVER, Warning.class);

  private final Registry registry;

  public EgressWarnings(Registry registry) {
    this.registry = registry;
  }

  /// Compares an owner's egress with its quota. Call it after either has changed.
  ///
  /// @param listener receives a new warning. If it throws, the next call repeats the warning
  public void check(int owner, Instant now, Consumer<Warning> listener) {
    long allowed = new OwnerGateways(registry).of(owner).bytesMax();
    long used = allowed == 0 ? 0 : new EgressLedger(registry).monthBytes(owner, now);
    Warning next = new Warning(monthOf(now), Level.of(used, allowed), used, allowed);
    Warning last = WARNINGS.get(registry, PREFIX + owner);
    if (next.level == Level.OK) {
      if (last != null) {
        remove(owner);
      }
    } else if (isNew(next, last)) {
      listener.accept(next);
      WARNINGS.update(registry, PREFIX + owner, old -> isNew(next, old) ? next : old);
    }
  }

  private static boolean isNew(Warning next, @Nullable Warning last) {
    return last == null
        || !last.month.equals(next.month)
        || last.allowed != next.allowed
        || last.level.compareTo(next.level) < 0;
  }

  void remove(int owner) {
    WARNINGS.remove(registry, PREFIX + owner);
  }

  /// Returns the message of each firing alert by its name.
  ///
  /// @param names returns the name of the owner with a number
  public Map<String, String> alerts(Instant now, IntFunction<String> names) {
    List<Integer> near = new ArrayList<>();
    List<Integer> exceeded = new ArrayList<>();
    WARNINGS.forEach(
        registry,
        PREFIX,
        (id, warning) -> {
          if (warning.month.equals(monthOf(now))) {
            (warning.level == Level.EXCEEDED ? exceeded : near)
                .add(Integer.valueOf(id.substring(PREFIX.length())));
          }
        });
    Map<String, String> alerts = new TreeMap<>();
    if (!near.isEmpty()) {
      alerts.put(
          "egress_quota_warning",
          "owners that have used 80% of their monthly egress quota: " + list(near, names));
    }
    if (!exceeded.isEmpty()) {
      alerts.put(
          "egress_quota_exceeded",
          "owners whose readers get status 429, because the monthly egress quota is used up: "
              + list(exceeded, names));
    }
    return alerts;
  }

  private static String list(List<Integer> owners, IntFunction<String> names) {
    return owners.stream().limit(NAMES_MAX).map(names::apply).collect(Collectors.joining(", "))
        + (owners.size() > NAMES_MAX ? " and " + (owners.size() - NAMES_MAX) + " more" : "");
  }

  private static LocalDate monthOf(Instant time) {
    return UsageChange.dayOf(time).withDayOfMonth(1);
  }
}
