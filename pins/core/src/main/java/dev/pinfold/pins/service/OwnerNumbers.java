package dev.pinfold.pins.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Assigns, checks and repairs owner numbers. Requests refer to their owner by number, so two
/// owners with the same number would share their pins. This can happen if a backup is loaded over
/// records that a server created later.
public final class OwnerNumbers {

  private static final int PAGE = 1_000;

  /// After a restore, at least this many numbers are skipped, and a random amount below it in
  /// addition.
  private static final int SKIP = 1_000_000;

  private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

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

  private static ObjectNode counter(byte @Nullable [] json) {
    return json == null
        ? JsonNodeFactory.instance.objectNode().put("number", 1)
        : RecordJson.read(json);
  }

  /// Returns all numbers that were assigned, in ascending order.
  static IntStream assigned(Registry registry) {
    ObjectNode counter = counter(RecordKind.OWNER_NUMBERS.get(registry, Owners.NEXT));
    List<IntStream> ranges = new ArrayList<>();
    int first = 1;
    for (JsonNode skipped : counter.path("skipped")) {
      ranges.add(IntStream.range(first, skipped.path(0).asInt()));
      first = skipped.path(1).asInt();
    }
    ranges.add(IntStream.range(first, counter.path("number").asInt()));
    return ranges.stream().flatMapToInt(range -> range);
  }

  /// Assigns a number. The first one after a restore skips those that the lost owners may have had.
  /// The clock and a random offset separate several restores of one backup, which cannot know of
  /// each other.
  static int assign(Registry registry, Instant now, RandomGenerator random) {
    String restore = RestoreMark.idIfCurrent(registry);
    byte[] advanced =
        RecordKind.OWNER_NUMBERS.update(
            registry,
            Owners.NEXT,
            json -> {
              ObjectNode counter = counter(json);
              int number = counter.path("number").asInt();
              if (restore != null && !restore.equals(counter.path("restore").asText())) {
                // The limits keep a wrong clock and frequent restores from exhausting the numbers.
                int base =
                    Math.max(
                        number,
                        Math.clamp(
                            Duration.between(EPOCH, now).toSeconds(), 0, Integer.MAX_VALUE / 2));
                int skip = Math.clamp((Integer.MAX_VALUE - base) / 1_000, 1, SKIP);
                int first = base + skip + random.nextInt(skip);
                counter
                    .put("restore", restore)
                    .withArrayProperty("skipped")
                    .addArray()
                    .add(number)
                    .add(first);
                number = first;
              }
              return RecordJson.write(counter.put("number", Math.incrementExact(number)));
            });
    return number(Objects.requireNonNull(advanced)) - 1;
  }

  /// Goes through all owners.
  public void check() {
    int last = 0;
    String after = "";
    while (true) {
      SortedMap<String, byte[]> some = RecordKind.OWNERS.list(registry, after, PAGE);
      for (Map.Entry<String, byte[]> owner : some.entrySet()) {
        int number = number(owner.getValue());
        last = Math.max(last, number);
        check(owner.getKey(), number);
      }
      if (some.size() < PAGE) {
        break;
      }
      after = some.lastKey();
    }
    next(last + 1);
  }

  private static int number(byte[] json) {
    return RecordJson.read(json).path("number").asInt();
  }

  private void check(String name, int number) {
    String id = Integer.toString(number);
    byte[] named = RecordKind.OWNER_NUMBERS.get(registry, id);
    String other = named == null ? null : RecordJson.read(named).path("name").asText();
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
      RecordKind.OWNER_NUMBERS.put(registry, id, Owners.numbered(name));
    }
    findings.accept(
        new Finding(
            "owner_number_unnamed",
            "number " + number + " is not mapped to its owner " + name,
            repair));
  }

  private boolean has(String name, int number) {
    byte @Nullable [] json = RecordKind.OWNERS.get(registry, name);
    return json != null && number(json) == number;
  }

  /// Checks that the next owner gets a number that nobody has.
  private void next(int free) {
    byte[] json = RecordKind.OWNER_NUMBERS.get(registry, Owners.NEXT);
    int next = json == null ? 1 : number(json);
    if (next >= free) {
      return;
    }
    if (repair) {
      RecordKind.OWNER_NUMBERS.update(
          registry,
          Owners.NEXT,
          found ->
              found != null && number(found) >= free
                  ? found
                  : RecordJson.write(counter(found).put("number", free)));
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
