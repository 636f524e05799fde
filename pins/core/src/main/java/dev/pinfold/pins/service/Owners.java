package dev.pinfold.pins.service;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.benmanes.caffeine.cache.Cache;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.records.RecordCache;
import dev.pinfold.pins.records.RecordJson;
import dev.pinfold.pins.records.RecordKind;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Manages owners and their [Tokens]. If several servers share a store, a change reaches the other
/// servers within ten seconds.
///
/// Thread-safe.
public final class Owners {

  static final String NEXT = "next";

  static final Pattern NAME = Pattern.compile("[A-Za-z0-9._@-]{1,64}");

  private static final JsonMapper JSON = new JsonMapper();

  private final Registry registry;
  private final Clock clock;
  private final SecureRandom random;
  private final ReadCache cache;
  private final Cache<Integer, @Nullable String> names = RecordCache.create();
  private final Tokens tokens;

  public Owners(Registry registry, Clock clock, SecureRandom random) {
    this(registry, new TimedCache(), clock, random);
  }

  Owners(Registry registry, ReadCache cache, Clock clock, SecureRandom random) {
    this.cache = cache;
    this.registry = registry;
    this.clock = clock;
    this.random = random;
    this.tokens = new Tokens(this, registry, cache, clock, random);
  }

  /// With what owners, and users of the server's own API, ask.
  public Tokens tokens() {
    return tokens;
  }

  /// The owner of that name, or null.
  public @Nullable Owner find(String name) {
    return NAME.matcher(name).matches()
        ? cache.get(subject(name), Owner.class, _ -> subject(name), () -> stored(name))
        : null;
  }

  private static String subject(String name) {
    return "owner-" + name;
  }

  /// Reads the owner with this number, bypassing the cache. Returns null if there is none.
  static @Nullable Owner stored(Registry registry, int number) {
    byte[] numbered = RecordKind.OWNER_NUMBERS.get(registry, Integer.toString(number));
    String name = numbered == null ? null : RecordJson.read(numbered).path("name").asText();
    byte[] json = name == null ? null : RecordKind.OWNERS.get(registry, name);
    return name == null || json == null ? null : decode(name, json);
  }

  private @Nullable Owner stored(String name) {
    byte[] json = RecordKind.OWNERS.get(registry, name);
    return json == null ? null : decode(name, json);
  }

  /// The owner of that name.
  ///
  /// @throws ProblemException `owner_not_found`
  public Owner require(String name) {
    Owner owner = find(name);
    if (owner == null) {
      throw notFound(name);
    }
    return owner;
  }

  /// The owner of that number.
  ///
  /// @throws ProblemException `owner_not_found`
  public Owner require(int number) {
    Owner owner = require(nameOf(number));
    // Another one may have the name by now.
    if (owner.number() != number) {
      throw notFound("owner " + number);
    }
    return owner;
  }

  private static ProblemException notFound(String name) {
    return new ProblemException(
        Problem.of(Problem.Kind.NOT_FOUND, ErrorCodes.OWNER_NOT_FOUND, "owner not found")
            .with("owner", name));
  }

  /// Returns an owner's name, `owner <number>` for a removed owner, or `(retention)` for
  /// [RequestId#RETENTION_OWNER].
  public String nameOf(int number) {
    if (number == RequestId.RETENTION_OWNER) {
      return "(retention)";
    }
    String name = names.get(number, this::storedName);
    return name == null ? "owner " + number : name;
  }

  /// Returns the name that a removed owner had, or null if no owner with this number was removed.
  public @Nullable String formerName(int number) {
    byte[] json = RecordKind.FORMER_OWNERS.get(registry, Integer.toString(number));
    return json == null ? null : RecordJson.read(json).path("name").asText();
  }

  private @Nullable String storedName(int number) {
    byte[] json = RecordKind.OWNER_NUMBERS.get(registry, Integer.toString(number));
    return json == null ? null : RecordJson.read(json).path("name").asText();
  }

  /// Returns the numbers of all present and removed owners, in ascending order. A restore leaves a
  /// large gap in them.
  public IntStream numbers() {
    return OwnerNumbers.assigned(registry);
  }

  /// The greatest number that an owner has had; 0 if there was none.
  public int lastNumber() {

    byte[] json = RecordKind.OWNER_NUMBERS.get(registry, NEXT);
    return json == null ? 0 : RecordJson.read(json).path("number").asInt() - 1;
  }

  /// Creates an owner.
  ///
  /// @throws ProblemException `owner_exists`, `invalid_owner`
  public synchronized Owner create(String name, Quota quota) {
    if (!NAME.matcher(name).matches()) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_OWNER,
                  "an owner name must consist of 1 to 64 letters, digits, '.', '_', '-' or '@'")
              .with("owner", name));
    }
    if (find(name) != null) {
      throw exists(name);
    }
    int number = OwnerNumbers.assign(registry, clock.instant(), random);
    Owner owner =
        new Owner(
            number, name, quota, false, false, clock.instant().truncatedTo(ChronoUnit.MILLIS));
    RecordKind.OWNER_NUMBERS.put(registry, Integer.toString(owner.number()), numbered(name));
    byte[] record = encode(owner);
    byte[] kept = RecordKind.OWNERS.update(registry, name, json -> json == null ? record : json);
    if (!Arrays.equals(record, kept)) {
      RecordKind.OWNER_NUMBERS.remove(registry, Integer.toString(owner.number()));
      throw exists(name);
    }
    return owner;
  }

  private static ProblemException exists(String name) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.OWNER_EXISTS,
                "an owner with this name already exists")
            .with("owner", name));
  }

  /// Returns the owner with this name, creating it if necessary.
  public synchronized Owner ensure(String name) {
    Owner owner = find(name);
    if (owner != null) {
      return owner;
    }
    try {
      return create(name, Quota.UNLIMITED);
    } catch (ProblemException e) {
      if (e.problem().code().equals(ErrorCodes.OWNER_EXISTS)) {
        return require(name);
      }
      throw e;
    }
  }

  /// Changes the quota of an owner, and whether it is suspended.
  public synchronized Owner change(String name, Quota quota, boolean suspended) {
    Owner owner = require(name);
    return put(new Owner(owner.number(), name, quota, suspended, owner.leaving(), owner.created()));
  }

  private Owner put(Owner changed) {
    RecordKind.OWNERS.put(registry, changed.name(), encode(changed));
    cache.changed(List.of(subject(changed.name())));
    return changed;
  }

  /// Marks an owner as being removed, which invalidates its tokens.
  synchronized void leave(String name) {
    Owner owner = require(name);
    put(new Owner(owner.number(), name, owner.quota(), owner.suspended(), true, owner.created()));
  }

  /// Removes an owner without requests, and its tokens.
  synchronized void remove(String name) {
    Owner owner = require(name);
    tokens.removeAll(name);
    RecordKind.FORMER_OWNERS.put(registry, Integer.toString(owner.number()), numbered(name));
    new OwnerGateways(registry).remove(owner.number());
    RecordKind.BYTE_QUOTAS.remove(registry, Integer.toString(owner.number()));
    RecordKind.OWNER_NUMBERS.remove(registry, Integer.toString(owner.number()));
    names.invalidate(owner.number());
    RecordKind.OWNERS.remove(registry, name);
    cache.changed(List.of(subject(name)));
  }

  /// Returns whether an owner's stored record marks it as being removed.
  public static boolean isLeaving(JsonNode record) {
    return record.path("leaving").asBoolean();
  }

  private static byte[] encode(Owner owner) {
    ObjectNode json =
        JSON.createObjectNode()
            .put("number", owner.number())
            .put("pins_max", owner.quota().pinsMax())
            .put("requests_per_second", owner.quota().requestsPerSecond())
            .put("suspended", owner.suspended())
            .put("created", owner.created().toEpochMilli());
    if (owner.leaving()) {
      json.put("leaving", true);
    }
    return RecordJson.write(json);
  }

  /// Owners after `after`, by name.
  public List<Owner> list(String after, int max) {
    List<Owner> owners = new ArrayList<>();
    RecordKind.OWNERS
        .list(registry, after, max)
        .forEach((name, json) -> owners.add(decode(name, json)));
    return owners;
  }

  private static Owner decode(String name, byte[] json) {
    ObjectNode node = RecordJson.read(json);
    return new Owner(
        node.path("number").asInt(),
        name,
        new Quota(node.path("pins_max").asLong(), node.path("requests_per_second").asInt()),
        node.path("suspended").asBoolean(),
        isLeaving(node),
        Instant.ofEpochMilli(node.path("created").asLong()));
  }

  // ---- records

  /// The record of a number.
  static byte[] numbered(String name) {
    return RecordJson.write(JSON.createObjectNode().put("name", name));
  }
}
