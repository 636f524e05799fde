package dev.pinfold.pins.service;

import com.github.benmanes.caffeine.cache.Cache;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.ReadCache;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.egress.OwnerGateways;
import dev.pinfold.pins.records.RecordCache;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.records.RecordTable;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Manages owners and their [Tokens]. If several servers share a store, a change reaches the other
/// servers within ten seconds.
///
/// Thread-safe.
public final class Owners {

  static final Pattern NAME = Pattern.compile("[A-Za-z0-9._@-]{1,64}");

  /// The stored form of an [Owner]. The id is the name.
  public record Stored(
      int number,
      long pinsMax,
      int requestsPerSecond,
      boolean suspended,
      boolean leaving,
      Instant created) {

    static Stored of(Owner owner) {
      return new Stored(
          owner.number(),
          owner.quota().pinsMax(),
          owner.quota().requestsPerSecond(),
          owner.suspended(),
          owner.leaving(),
          owner.created());
    }

    Owner named(String name) {
      return new Owner(
          number, name, new Quota(pinsMax, requestsPerSecond), suspended, leaving, created);
    }
  }

  /// The name of the owner whose number is the id.
  record Name(String name) {}

  public static final RecordTable<Stored> OWNERS = RecordTable.of(RecordKind.OWNERS, Stored.class);
  static final RecordTable<Name> NAMES = RecordTable.of(RecordKind.OWNER_NUMBERS, Name.class);
  private static final RecordTable<Name> FORMER_NAMES =
      RecordTable.of(RecordKind.FORMER_OWNERS, Name.class);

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
        ? cache.get(subject(name), Owner.class, _ -> subject(name), () -> stored(registry, name))
        : null;
  }

  private static String subject(String name) {
    return "owner-" + name;
  }

  /// Reads the owner with this number, bypassing the cache. Returns null if there is none.
  static @Nullable Owner stored(Registry registry, int number) {
    String name = nameIn(NAMES, registry, number);
    return name == null ? null : stored(registry, name);
  }

  private static @Nullable Owner stored(Registry registry, String name) {
    Stored stored = OWNERS.get(registry, name);
    return stored == null ? null : stored.named(name);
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
    String name = names.get(number, _ -> nameIn(NAMES, registry, number));
    return name == null ? "owner " + number : name;
  }

  /// Returns the name that a removed owner had, or null if no owner with this number was removed.
  public @Nullable String formerName(int number) {
    return nameIn(FORMER_NAMES, registry, number);
  }

  private static @Nullable String nameIn(RecordTable<Name> table, Registry registry, int number) {
    Name stored = table.get(registry, Integer.toString(number));
    return stored == null ? null : stored.name();
  }

  /// Returns the numbers of all present and removed owners, in ascending order. A restore leaves a
  /// large gap in them.
  public IntStream numbers() {
    return OwnerNumbers.assigned(registry);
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
    NAMES.put(registry, Integer.toString(number), new Name(name));
    if (!OWNERS.putIfAbsent(registry, name, Stored.of(owner)).equals(Stored.of(owner))) {
      NAMES.remove(registry, Integer.toString(owner.number()));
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
  public Owner change(String name, Quota quota, boolean suspended) {
    return change(name, owner -> owner.with(quota, suspended));
  }

  /// Edits the stored owner, because the cached one may lack another server's change.
  ///
  /// @param edit may run more than once
  public synchronized Owner change(String name, UnaryOperator<Owner> edit) {
    require(name);
    try {
      Stored changed =
          OWNERS.update(
              registry, name, old -> old == null ? null : Stored.of(edit.apply(old.named(name))));
      if (changed == null) {
        throw notFound(name);
      }
      return changed.named(name);
    } finally {
      cache.changed(List.of(subject(name)));
    }
  }

  /// Marks an owner as being removed, which invalidates its tokens.
  synchronized void leave(String name) {
    change(
        name,
        owner ->
            new Owner(
                owner.number(), name, owner.quota(), owner.suspended(), true, owner.created()));
  }

  /// Removes an owner without requests, and its tokens.
  synchronized void remove(String name) {
    Owner owner = require(name);
    tokens.removeAll(name);
    FORMER_NAMES.put(registry, Integer.toString(owner.number()), new Name(name));
    new OwnerGateways(registry).remove(owner.number());
    RecordKind.BYTE_QUOTAS.remove(registry, Integer.toString(owner.number()));
    NAMES.remove(registry, Integer.toString(owner.number()));
    names.invalidate(owner.number());
    OWNERS.remove(registry, name);
    cache.changed(List.of(subject(name)));
  }

  /// Owners after `after`, by name.
  public List<Owner> list(String after, int max) {
    return OWNERS.list(registry, after, max).entrySet().stream()
        .map(entry -> entry.getValue().named(entry.getKey()))
        .toList();
  }
}
