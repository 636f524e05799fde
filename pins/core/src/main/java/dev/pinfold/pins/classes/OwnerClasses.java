package dev.pinfold.pins.classes;

import com.github.benmanes.caffeine.cache.Cache;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.model.ClassLabel;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinType;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.pins.Registry;
import dev.pinfold.pins.StorageClass;
import dev.pinfold.pins.classes.ClassRecords.Setting;
import dev.pinfold.pins.records.RecordCache;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.requests.SpecRules;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sets the storage classes of owners, and labels each request with its class. Thread-safe.
public final class OwnerClasses {

  /// The time within which the other servers apply a change to new requests.
  private static final Duration CACHED_FOR = Duration.ofSeconds(2);

  private record Cached(Setting setting, Instant read) {}

  private final Registry registry;
  private final ClassRecords records;
  private final Supplier<Map<String, StorageClass>> defined;
  private final SpecRules specs;
  private final Clock clock;
  private final Cache<Integer, Cached> settings = RecordCache.create();
  private final Cache<String, Boolean> inUse = RecordCache.create();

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
    if (defined.get().isEmpty() && !inUse.get("", _ -> !records.usedClasses().isEmpty())) {
      return Setting.NONE;
    }
    Instant now = clock.instant();
    Cached cached = settings.getIfPresent(owner);
    if (cached != null && Duration.between(cached.read(), now).abs().compareTo(CACHED_FOR) >= 0) {
      settings.invalidate(owner);
    }
    return settings.get(owner, _ -> new Cached(records.read(owner), now)).setting();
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

  private void scheduleIf(boolean needed, int owner) {
    if (needed) {
      ClassChanges.schedule(registry, owner, clock.instant());
    }
  }

  /// Clears the classes of an owner who is being removed, and relabels the requests of the heir.
  public void depart(int owner, @Nullable Integer heir) {
    boolean classed = !records.read(owner).accounts().isEmpty();
    if (heir != null) {
      scheduleIf(classed || !records.read(heir).storageClass().isEmpty(), heir);
    }
    if (classed) {
      records.write(owner, "", List.of());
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

  /// Labels a request with the class that it names, or else with its owner's class. The factors of
  /// the class apply where the request sets none.
  ///
  /// @param stored the spec from which `spec` is derived. Its named class needs no new permission
  /// @throws ProblemException `unknown_class`, `class_not_allowed`
  public PinSpec label(int owner, PinSpec spec, PinSpec stored) {
    String named = PlacementNotes.namedClass(spec);
    if (!named.equals(PlacementNotes.namedClass(stored))) {
      checkAllowed(owner, named);
    }
    Setting setting = of(owner);
    String name = named.isEmpty() ? setting.storageClass() : named;
    if (name.isEmpty()) {
      return PlacementNotes.withLabel(spec, null);
    }
    Integer account = setting.accounts().get(name);
    ClassLabel label =
        new ClassLabel(
            name, named.isEmpty(), owner, account == null ? records.account(owner, name) : account);
    return withDefaults(PlacementNotes.withLabel(spec, label), name);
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
