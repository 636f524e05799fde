package dev.pinfold.pins.classes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.pinfold.model.Tier;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.TierPolicy;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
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
  /// @param revision the number of changes of `policy`
  public record Setting(
      String storageClass,
      List<String> allowed,
      Map<String, Integer> accounts,
      @Nullable TierPolicy policy,
      int revision) {
    static final Setting NONE = new Setting("", List.of(), Map.of(), null, 0);
  }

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
    return decode(RecordKind.OWNER_CLASSES.get(registry, Integer.toString(owner)));
  }

  private static Setting decode(byte @Nullable [] json) {
    if (json == null) {
      return Setting.NONE;
    }
    ObjectNode node = RecordJson.read(json);
    Map<String, Integer> accounts = new TreeMap<>();
    node.path("accounts").forEachEntry((name, number) -> accounts.put(name, number.asInt()));
    return new Setting(
        node.path("class").asText(),
        node.path("allowed").valueStream().map(JsonNode::asText).toList(),
        accounts,
        TierPolicy.of(
            Tier.of(node.path("tier").asText()).orElse(null),
            Duration.ofMillis(node.path("warm_after").asLong()),
            Duration.ofMillis(node.path("cold_after").asLong())),
        node.path("revision").asInt());
  }

  void writePolicy(int owner, @Nullable TierPolicy policy) {
    update(
        Integer.toString(owner),
        node -> {
          node.put("revision", node.path("revision").asInt() + 1)
              .remove(List.of("tier", "warm_after", "cold_after"));
          if (policy != null) {
            node.put("tier", policy.tier().word())
                .put("warm_after", policy.warmAfter().toMillis())
                .put("cold_after", policy.coldAfter().toMillis());
          }
        });
  }

  /// Changes an owner's classes. A null argument keeps the stored value.
  void write(int owner, @Nullable String storageClass, @Nullable List<String> allowed) {
    update(
        Integer.toString(owner),
        node -> {
          if (storageClass != null) {
            node.put("class", storageClass);
          }
          if (allowed != null) {
            new TreeSet<>(allowed).forEach(node.putArray("allowed")::add);
          }
        });
  }

  /// Returns the account of an owner and a class, and creates it if necessary.
  int account(int owner, String storageClass) {
    Integer existing = read(owner).accounts().get(storageClass);
    if (existing != null) {
      return existing;
    }
    int next =
        update(
                ACCOUNTS,
                node ->
                    node.put("count", node.path("count").asInt() + 1)
                        .withObjectProperty("classes")
                        .put(storageClass, true))
            .path("count")
            .asInt();
    return update(
            Integer.toString(owner),
            node ->
                node.withObjectProperty("accounts")
                    .putIfAbsent(storageClass, node.numberNode(-next)))
        .path("accounts")
        .path(storageClass)
        .asInt();
  }

  /// Returns the accounts of all owners.
  public IntStream accounts() {
    return IntStream.range(
        -parse(RecordKind.OWNER_CLASSES.get(registry, ACCOUNTS)).path("count").asInt(), 0);
  }

  /// Returns the classes and tier keys that any owner has ever had.
  List<String> usedClasses() {
    return parse(RecordKind.OWNER_CLASSES.get(registry, ACCOUNTS))
        .path("classes")
        .propertyStream()
        .map(Map.Entry::getKey)
        .toList();
  }

  /// Visits the owners that have ever had a class, once for each rollback.
  ///
  /// @param olderWrite the last write of a release without classes
  void forEachOwnerAfter(Instant olderWrite, IntConsumer visitor) {
    byte[] record = RecordKind.OWNER_CLASSES.get(registry, ACCOUNTS);
    if (record != null && parse(record).path("rollback").asLong() < olderWrite.toEpochMilli()) {
      RecordKind.OWNER_CLASSES.forEach(
          registry,
          (id, _) -> {
            if (!id.equals(ACCOUNTS)) {
              visitor.accept(Integer.parseInt(id));
            }
          });
      update(ACCOUNTS, node -> node.put("rollback", olderWrite.toEpochMilli()));
    }
  }

  void forEach(Consumer<Setting> visitor) {
    RecordKind.OWNER_CLASSES.forEach(
        registry,
        (id, json) -> {
          if (!id.equals(ACCOUNTS)) {
            visitor.accept(decode(json));
          }
        });
  }

  private ObjectNode update(String id, Consumer<ObjectNode> change) {
    return parse(
        RecordKind.OWNER_CLASSES.update(
            registry,
            id,
            json -> {
              ObjectNode node = parse(json);
              change.accept(node);
              return RecordJson.write(node);
            }));
  }

  private static ObjectNode parse(byte @Nullable [] json) {
    return json == null ? JsonNodeFactory.instance.objectNode() : RecordJson.read(json);
  }
}
