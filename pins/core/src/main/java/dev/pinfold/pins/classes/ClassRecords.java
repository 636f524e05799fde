package dev.pinfold.pins.classes;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.TierPolicy;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Stores the owners' classes and tiers, and the accounts under which their usage is counted.
///
/// ```
/// 42          {"class": "eu", "allowed": ["ssd"], "accounts": {"eu": -7, "ssd": -8}}
/// 43          {"tier": "hot", "warm_after": MILLIS, "cold_after": MILLIS, "revision": 1,
///              "accounts": {"@hot": -5, "@cold": -6}}
/// accounts    {"count": 8, "classes": {"eu": true, "ssd": true}, "rollback": MILLIS}
/// ```
///
/// An account is a negative number that the usage counters and the ledger treat like an owner
/// number. It is never reused, and outlives its owner. Thread-safe.
public final class ClassRecords {

  /// Sorts after the owners, so that an export never has an account that its count lacks.
  private static final String ACCOUNTS = "accounts";

  /// The classes of one owner.
  ///
  /// @param storageClass the class of the requests that name none; may be empty
  /// @param allowed the other classes that a request may name
  /// @param accounts the account of each class and [tier][#key] that the owner has ever had
  /// @param revision the number of changes of the [#policy]
  public record Setting(
      @JsonProperty("class") String storageClass,
      List<String> allowed,
      SortedMap<String, Integer> accounts,
      @Nullable Tier tier,
      Duration warmAfter,
      Duration coldAfter,
      int revision) {

    static final Setting NONE =
        new Setting(
            "", List.of(), Collections.emptySortedMap(), null, Duration.ZERO, Duration.ZERO, 0);

    public @Nullable TierPolicy policy() {
      return TierPolicy.of(tier, warmAfter, coldAfter);
    }
  }

  /// @param count the number of accounts
  /// @param classes the classes and tier keys that have an account
  /// @param rollback the last write by a release without classes that has been handled
  private record Accounts(int count, Map<String, Boolean> classes, Instant rollback) {}

  private static final RecordTable<Setting> SETTINGS =
      RecordTable.of(RecordKind.OWNER_CLASSES, Setting.class);
  private static final RecordTable<Accounts> COUNTER =
      RecordTable.of(RecordKind.OWNER_CLASSES, Accounts.class);

  private final Registry registry;

  public ClassRecords(Registry registry) {
    this.registry = registry;
  }

  /// Returns the name of a tier's accounts, which no class can have.
  public static String key(Tier tier) {
    return "@" + tier.word();
  }

  /// Returns the tier of an account's name, or null if the name is that of a class.
  public static @Nullable Tier tierOf(String key) {
    return key.startsWith("@") ? Tier.of(key.substring(1)).orElse(null) : null;
  }

  public Setting read(int owner) {
    return SETTINGS.getOrDefault(registry, Integer.toString(owner));
  }

  void writePolicy(int owner, @Nullable TierPolicy policy) {
    SETTINGS.edit(
        registry,
        Integer.toString(owner),
        old ->
            new Setting(
                old.storageClass,
                old.allowed,
                old.accounts,
                policy == null ? null : policy.tier(),
                policy == null ? Duration.ZERO : policy.warmAfter(),
                policy == null ? Duration.ZERO : policy.coldAfter(),
                old.revision + 1));
  }

  /// Changes an owner's classes. A null argument keeps the stored value.
  void write(int owner, @Nullable String storageClass, @Nullable List<String> allowed) {
    SETTINGS.edit(
        registry,
        Integer.toString(owner),
        old ->
            new Setting(
                storageClass == null ? old.storageClass : storageClass,
                allowed == null ? old.allowed : List.copyOf(new TreeSet<>(allowed)),
                old.accounts,
                old.tier,
                old.warmAfter,
                old.coldAfter,
                old.revision));
  }

  /// Returns the account of an owner and a class, and creates it if necessary.
  int account(int owner, String storageClass) {
    Integer existing = read(owner).accounts().get(storageClass);
    if (existing != null) {
      return existing;
    }
    Accounts counted =
        COUNTER.edit(
            registry,
            ACCOUNTS,
            old ->
                new Accounts(old.count + 1, with(old.classes, storageClass, true), old.rollback));
    Setting changed =
        SETTINGS.edit(
            registry,
            Integer.toString(owner),
            old ->
                new Setting(
                    old.storageClass,
                    old.allowed,
                    with(old.accounts, storageClass, -counted.count),
                    old.tier,
                    old.warmAfter,
                    old.coldAfter,
                    old.revision));
    return Objects.requireNonNull(changed.accounts.get(storageClass));
  }

  /// Returns a copy that has the key.
  private static <V> SortedMap<String, V> with(Map<String, V> map, String key, V value) {
    SortedMap<String, V> copy = new TreeMap<>(map);
    copy.putIfAbsent(key, value);
    return copy;
  }

  /// Returns the accounts of all owners.
  public IntStream accounts() {
    return IntStream.range(-COUNTER.getOrDefault(registry, ACCOUNTS).count, 0);
  }

  /// Returns the classes and tier keys that any owner has ever had.
  List<String> usedClasses() {
    return List.copyOf(COUNTER.getOrDefault(registry, ACCOUNTS).classes.keySet());
  }

  /// Visits the owners that have ever had a class, once for each rollback.
  ///
  /// @param olderWrite the last write of a release without classes
  void forEachOwnerAfter(Instant olderWrite, IntConsumer visitor) {
    Accounts accounts = COUNTER.get(registry, ACCOUNTS);
    if (accounts != null && accounts.rollback.toEpochMilli() < olderWrite.toEpochMilli()) {
      SETTINGS.forEach(
          registry,
          (id, _) -> {
            if (!id.equals(ACCOUNTS)) {
              visitor.accept(Integer.parseInt(id));
            }
          });
      COUNTER.edit(registry, ACCOUNTS, old -> new Accounts(old.count, old.classes, olderWrite));
    }
  }

  /// Returns the settings of the owners after an id, in the order of their ids.
  SortedMap<String, Setting> page(String after, int max) {
    return SETTINGS.list(registry, after, max).headMap(ACCOUNTS);
  }
}
