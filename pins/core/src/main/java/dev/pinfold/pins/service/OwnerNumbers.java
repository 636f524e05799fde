package dev.pinfold.pins.service;

import dev.pinfold.pins.Registry;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks and repairs owner numbers. Requests refer to their owner by number, so two owners with
/// the same number would share their pins. This can happen if a backup is loaded over records that
/// a server created later.
public final class OwnerNumbers {

  private static final int PAGE = 1_000;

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
          found -> found != null && number(found) >= free ? found : Owners.next(free));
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
