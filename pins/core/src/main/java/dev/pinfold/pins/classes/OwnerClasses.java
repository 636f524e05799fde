package dev.pinfold.pins.classes;

import com.github.benmanes.caffeine.cache.Cache;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Interval;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.ClassLabel;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.Tier;
import dev.pinfold.model.TierLabel;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.TierPolicy;
import dev.pinfold.pins.classes.ClassRecords.Setting;
import dev.pinfold.pins.records.RecordCache;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.requests.SpecRules;
import dev.pinfold.pins.rules.ActorRules;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sets the storage classes and tiers of owners, and labels each request with them. Thread-safe.
public final class OwnerClasses {

  /// The time within which the other servers apply a change to new requests.
  private static final Duration CACHED_FOR = Duration.ofSeconds(2);

  private record Cached(Interval refresh, Setting setting) {}

  private final Registry registry;
  private final ClassRecords records;
  private final Supplier<Map<String, StorageClass>> defined;
  private final SpecRules specs;
  private final Clock clock;
  private final Cache<Integer, Cached> settings = RecordCache.create();
  private final Cache<String, List<String>> inUse = RecordCache.create();

  public OwnerClasses(
      Registry registry,
      Supplier<Map<String, StorageClass>> defined,
      SpecRules specs,
      Clock clock) {
    this.registry = registry;
    this.records = new ClassRecords(registry);
    this.defined = defined;
    this.specs = specs;
    this.clock = clock;
  }

  /// Returns an owner's classes from the cache.
  public Setting of(int owner) {
    if (defined.get().isEmpty() && used().isEmpty()) {
      return Setting.NONE;
    }
    Cached cached = settings.getIfPresent(owner);
    if (cached != null && cached.refresh().isDue()) {
      settings.invalidate(owner);
    }
    return settings
        .get(owner, _ -> new Cached(Interval.started(clock, CACHED_FOR), records.read(owner)))
        .setting();
  }

  private List<String> used() {
    return inUse.get("", _ -> records.usedClasses());
  }

  /// Returns whether any owner has ever had a tier. The result is cached.
  public boolean usesTiers() {
    return used().stream().anyMatch(key -> ClassRecords.tierOf(key) != null);
  }

  /// Reads an owner's setting from the store.
  public Setting read(int owner) {
    return records.read(owner);
  }

  /// Discards the cached classes of an owner.
  void invalidate(int owner) {
    settings.invalidate(owner);
    inUse.invalidateAll();
  }

  /// Checks the arguments of [#set].
  ///
  /// @throws ProblemException `unknown_class`
  public void check(@Nullable String storageClass, @Nullable List<String> allowed) {
    names(storageClass, allowed).forEach(this::requireDefined);
  }

  private static Stream<String> names(
      @Nullable String storageClass, @Nullable List<String> allowed) {
    return Stream.concat(
        Stream.ofNullable(storageClass).filter(name -> !name.isEmpty()),
        allowed == null ? Stream.empty() : allowed.stream());
  }

  private void requireDefined(String name) {
    if (!defined.get().containsKey(name)) {
      String known = listed(defined.get().keySet().stream());
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.UNKNOWN_CLASS,
                  "unknown storage class; the configured classes are: " + known)
              .with("class", name));
    }
  }

  private static String listed(Stream<String> names) {
    String text = names.distinct().sorted().collect(Collectors.joining(", "));
    return text.isEmpty() ? "(none)" : text;
  }

  /// Changes an owner's classes. [ClassChanges] then relabels the existing requests.
  ///
  /// @param storageClass empty for no class; null to keep it
  /// @param allowed the other classes that requests may name; null to keep them
  /// @throws ProblemException `unknown_class`
  public void set(int owner, @Nullable String storageClass, @Nullable List<String> allowed) {
    check(storageClass, allowed);
    names(storageClass, allowed).distinct().forEach(name -> records.account(owner, name));
    if (records.read(owner).accounts().isEmpty()) {
      return;
    }
    // The first call covers a crash after the write, and the second one a slow write.
    scheduleIf(storageClass != null, owner);
    records.write(owner, storageClass, allowed);
    invalidate(owner);
    scheduleIf(storageClass != null, owner);
  }

  /// Changes or removes an owner's tier policy. [ClassChanges] then relabels the existing requests.
  public void setPolicy(int owner, @Nullable TierPolicy policy) {
    if (Objects.equals(policy, records.read(owner).policy())) {
      return;
    }
    if (policy != null) {
      records.account(owner, ClassRecords.key(policy.tier()));
    }
    ClassChanges.schedule(registry, owner, clock.instant());
    records.writePolicy(owner, policy);
    invalidate(owner);
    ClassChanges.schedule(registry, owner, clock.instant());
  }

  private void scheduleIf(boolean needed, int owner) {
    if (needed) {
      ClassChanges.schedule(registry, owner, clock.instant());
    }
  }

  /// Clears the classes of an owner who is being removed, and relabels the requests of the heir.
  public void depart(int owner, @Nullable Integer heir) {
    boolean classed = !records.read(owner).accounts().isEmpty();
    if (heir != null) {
      scheduleIf(classed || !records.read(heir).accounts().isEmpty(), heir);
    }
    if (classed) {
      records.write(owner, "", List.of());
      records.writePolicy(owner, null);
    }
  }

  /// Returns whether some requests of an owner may still have an earlier class.
  public boolean isChanging(int owner) {
    return !of(owner).accounts().isEmpty()
        && RecordKind.CLASS_CHANGES.get(registry, Integer.toString(owner)) != null;
  }

  /// Checks that an owner's requests may name a class. An empty name is always allowed.
  ///
  /// @throws ProblemException `unknown_class`, `class_not_allowed`
  public void checkAllowed(int owner, String name) {
    if (name.isEmpty()) {
      return;
    }
    requireDefined(name);
    Setting setting = of(owner);
    if (!name.equals(setting.storageClass()) && !setting.allowed().contains(name)) {
      String allowed = listed(names(setting.storageClass(), setting.allowed()));
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.CLASS_NOT_ALLOWED,
                  "the owner may not use this storage class; the allowed classes are: " + allowed)
              .with("class", name));
    }
  }

  /// Checks that the current actor may use the class that a request names, or else its owner's
  /// class. The store checks this too, but only when the request is written.
  ///
  /// @throws ProblemException `class_not_allowed`
  public void checkActor(int owner, String named) {
    Actor actor = Actor.current();
    if (ActorRules.isLimited(actor)) {
      ActorRules.checkClass(actor, named.isEmpty() ? of(owner).storageClass() : named);
    }
  }

  /// Returns the classes that an owner's existing requests may have named.
  public List<String> everUsed(int owner) {
    return of(owner).accounts().keySet().stream()
        .filter(key -> ClassRecords.tierOf(key) == null)
        .toList();
  }

  /// Labels a request with the class that it names, or else with its owner's class. The factors of
  /// the class apply where the request sets none.
  ///
  /// @param stored the spec from which `spec` is derived. Its named class needs no new permission,
  ///     and its stay in a tier continues
  /// @throws ProblemException `unknown_class`, `class_not_allowed`
  public PinSpec label(int owner, PinSpec spec, PinSpec stored) {
    String named = PlacementNotes.namedClass(spec);
    if (!named.equals(PlacementNotes.namedClass(stored))) {
      checkAllowed(owner, named);
    }
    Setting setting = of(owner);
    TierLabel tier = tier(owner, setting, spec, stored);
    String name = named.isEmpty() ? setting.storageClass() : named;
    if (name.isEmpty()) {
      return PlacementNotes.withLabels(spec, null, tier);
    }
    Integer account = setting.accounts().get(name);
    ClassLabel label =
        new ClassLabel(
            name, named.isEmpty(), owner, account == null ? records.account(owner, name) : account);
    return withDefaults(PlacementNotes.withLabels(spec, label, tier), name);
  }

  private @Nullable TierLabel tier(int owner, Setting setting, PinSpec spec, PinSpec stored) {
    Tier named = PlacementNotes.namedTier(spec);
    if (named != null) {
      return new TierLabel(named, false, owner, account(owner, setting, named), 0, Instant.EPOCH);
    }
    TierPolicy policy = setting.policy();
    if (policy == null) {
      return null;
    }
    TierLabel old = PlacementNotes.tier(stored);
    // Reads are recorded per owner, so the idle time restarts after a hand-over.
    TierPolicy.Stay stay =
        old == null || !old.inherited()
            ? new TierPolicy.Stay(policy.tier(), clock.instant())
            : policy.adopt(
                new TierPolicy.Stay(
                    old.tier(), old.owner() == owner ? old.since() : clock.instant()));
    return tierLabel(owner, setting, stay);
  }

  /// Returns the label of a request that follows its owner's policy.
  public TierLabel tierLabel(int owner, Setting setting, TierPolicy.Stay stay) {
    return new TierLabel(
        stay.tier(),
        true,
        owner,
        account(owner, setting, stay.tier()),
        setting.revision(),
        stay.since());
  }

  private int account(int owner, Setting setting, Tier tier) {
    Integer account = setting.accounts().get(ClassRecords.key(tier));
    if (account == null) {
      account = records.account(owner, ClassRecords.key(tier));
      invalidate(owner);
    }
    return account;
  }

  /// Returns a stored spec with its current label. Factors that equal the defaults of its former
  /// class change to the defaults of the new one.
  public PinSpec relabel(int owner, PinSpec stored) {
    PinSpec labelled = label(owner, stored, stored);
    PinSpec former = withDefaults(PinSpec.DEFAULT, PlacementNotes.className(stored));
    if (stored.type() != PinType.DATA
        || stored.replicationMin() != former.replicationMin()
        || stored.replicationMax() != former.replicationMax()) {
      return labelled;
    }
    return withDefaults(
        labelled.toBuilder().replication(0, 0).build(), PlacementNotes.className(labelled));
  }

  private PinSpec withDefaults(PinSpec spec, String storageClass) {
    StorageClass own = defined.get().get(storageClass);
    SpecRules rules =
        own == null || own.replicationMin() == 0
            ? specs
            : new SpecRules(own.replicationMin(), own.replicationMax());
    return rules.withDefaultFactors(spec);
  }
}
