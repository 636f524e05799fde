package dev.pinfold.pins.service;

import com.fasterxml.jackson.annotation.JsonFormat;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Assigns, checks and repairs owner numbers. Requests refer to their owner by number, so two
/// owners with the same number would share their pins. This can happen if a backup is loaded over
/// records that a server created later.
public final class OwnerNumbers {

  private static final String NEXT = "next";

  /// After a restore, at least this many numbers are skipped, and a random amount below it in
  /// addition.
  private static final int SKIP = 1_000_000;

  private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

  /// The next number.
  ///
  /// @param restore the id of the last restore after which numbers were skipped
  private record Counter(int number, @Nullable String restore, List<Range> skipped) {}

  @JsonFormat(shape = JsonFormat.Shape.ARRAY)
  private record Range(int first, int end) {}

  private static final RecordTable<Counter> COUNTER =
      RecordTable.of(RecordKind.OWNER_NUMBERS, Counter.class)
          .withDefault(new Counter(1, null, List.of()));

  private final Registry registry;
  private final boolean repair;
  private final Consumer<Finding> findings;

  /// An inconsistency.
  ///
  /// @param mended whether it was repaired
  public record Finding(String code, String details, boolean mended) {}

  /// @param repair whether errors are repaired
  /// @param findings receives errors as they are found
  public OwnerNumbers(Registry registry, boolean repair, Consumer<Finding> findings) {
    this.registry = registry;
    this.repair = repair;
    this.findings = findings;
  }

  static int next(Registry registry) {
    return COUNTER.getOrDefault(registry, NEXT).number();
  }

  /// Returns all numbers that were assigned, in ascending order.
  static IntStream assigned(Registry registry) {
    Counter counter = COUNTER.getOrDefault(registry, NEXT);
    List<IntStream> ranges = new ArrayList<>();
    int first = 1;
    for (Range skipped : counter.skipped()) {
      ranges.add(IntStream.range(first, skipped.first()));
      first = skipped.end();
    }
    ranges.add(IntStream.range(first, counter.number()));
    return ranges.stream().flatMapToInt(range -> range);
  }

  /// Assigns a number. The first one after a restore skips those that the lost owners may have had.
  /// The clock and a random offset separate several restores of one backup, which cannot know of
  /// each other.
  static int assign(Registry registry, Instant now, RandomGenerator random) {
    String restore = RestoreMark.idIfCurrent(registry);
    UnaryOperator<Counter> advance =
        old -> {
          int number = old.number();
          if (restore == null || restore.equals(old.restore())) {
            return new Counter(Math.incrementExact(number), old.restore(), old.skipped());
          }
          // The limits keep a wrong clock and frequent restores from exhausting the numbers.
          int base =
              Math.max(
                  number,
                  Math.clamp(Duration.between(EPOCH, now).toSeconds(), 0, Integer.MAX_VALUE / 2));
          int skip = Math.clamp((Integer.MAX_VALUE - base) / 1_000, 1, SKIP);
          int first = base + skip + random.nextInt(skip);
          List<Range> skipped = new ArrayList<>(old.skipped());
          skipped.add(new Range(number, first));
          return new Counter(Math.incrementExact(first), restore, skipped);
        };
    return COUNTER.edit(registry, NEXT, advance).number() - 1;
  }

  /// Goes through all owners.
  public void check() {
    int[] last = {0};
    Owners.OWNERS.forEach(
        registry,
        (name, owner) -> {
          last[0] = Math.max(last[0], owner.number());
          check(name, owner.number());
        });
    next(last[0] + 1);
  }

  private void check(String name, int number) {
    String id = Integer.toString(number);
    Owners.Name named = Owners.NAMES.get(registry, id);
    String other = named == null ? null : named.name();
    if (name.equals(other)) {
      return;
    }
    if (other != null && has(other, number)) {
      // Nothing tells whose the requests are.
      findings.accept(
          new Finding(
              "owner_number_shared",
              "owners " + other + " and " + name + " share number " + number,
              false));
      return;
    }
    if (repair) {
      Owners.NAMES.put(registry, id, new Owners.Name(name));
    }
    findings.accept(
        new Finding(
            "owner_number_unnamed",
            "number " + number + " is not mapped to its owner " + name,
            repair));
  }

  private boolean has(String name, int number) {
    Owners.Stored owner = Owners.OWNERS.get(registry, name);
    return owner != null && owner.number() == number;
  }

  /// Checks that the next owner gets a number that nobody has.
  private void next(int free) {
    int next = next(registry);
    if (next >= free) {
      return;
    }
    if (repair) {
      COUNTER.edit(
          registry,
          NEXT,
          old -> new Counter(Math.max(old.number(), free), old.restore(), old.skipped()));
    }
    findings.accept(
        new Finding(
            "owner_number_given_again",
            "the next owner would get number "
                + next
                + ", but numbers are in use up to "
                + (free - 1),
            repair));
  }
}
