package dev.pinfold.pins.tracking;

import dev.pinfold.base.DurationText;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.pins.names.NameError;
import dev.pinfold.pins.names.NamePath;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.names.Resolution;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.TrackedName.Removal;
import dev.pinfold.pins.names.TrackedName.Settings;
import dev.pinfold.pins.names.Versions;
import dev.pinfold.pins.names.Versions.Version;
import dev.pinfold.pins.rules.ActorRules;
import dev.pinfold.pins.rules.OverQuota;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Services;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Implements the operations of owners on their tracked names.
///
/// Thread-safe. A change is durable when the call returns.
public final class TrackedNames {

  public static final int KEEP_MAX = 100;

  private static final Duration INTERVAL_DEFAULT = Duration.ofMinutes(5);
  private static final Duration INTERVAL_MAX = Duration.ofDays(30);
  private static final Pattern ID = Pattern.compile("[0-9a-f]{20}");
  private static final int PAGE = 200;

  /// A name as its owner sees it.
  ///
  /// @param pendingStatus the status of the pending version's request
  /// @param error the error of the last resolution, or else of the newest version
  public record View(
      TrackedName name, @Nullable PinStatus pendingStatus, @Nullable NameError error) {}

  private final Services services;
  private final NameRecords records;
  private final VersionWriter writer;
  private final NameScheduler scheduler;
  private final TrackingLimits limits;
  private final Lock creating = new ReentrantLock();

  public TrackedNames(Services services, NameScheduler scheduler, TrackingLimits limits) {
    this.services = services;
    this.records = new NameRecords(services.registry());
    this.writer = new VersionWriter(services, records);
    this.scheduler = scheduler;
    this.limits = limits;
    services.departures().onRemoval(this::removeAll);
  }

  public Duration defaultInterval() {
    return limits.intervalMin().compareTo(INTERVAL_DEFAULT) > 0
        ? limits.intervalMin()
        : INTERVAL_DEFAULT;
  }

  /// Starts to track a path. The first resolution runs in the background.
  ///
  /// @throws ProblemException `name_tracked_already`, `too_many_tracked_names`, and others
  public TrackedName track(Owner owner, NamePath path, Settings settings) {
    owner.checkMayWrite();
    services.pins().checkPath(path.toString());
    TrackedName name =
        new TrackedName(
            owner.number(),
            path,
            services.clock().instant(),
            settings,
            Removal.NONE,
            false,
            Resolution.NONE,
            Versions.NONE);
    checkInterval(settings.interval());
    services.presetRequests().check(owner.number(), VersionWriter.specOf(name));
    creating.lock();
    try {
      if (records.find(name.id()) != null) {
        throw trackedAlready(name);
      }
      if (records.page(owner.number(), "", limits.namesPerOwner()).size()
          >= limits.namesPerOwner()) {
        throw tooMany("the owner", limits.namesPerOwner());
      }
      if (!records.reserve(limits.namesMax())) {
        throw tooMany("the server", limits.namesMax());
      }
      if (!records.insert(name)) {
        throw trackedAlready(name);
      }
    } finally {
      creating.unlock();
    }
    scheduler.wake(name);
    return name;
  }

  private static ProblemException trackedAlready(TrackedName name) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.CONFLICT,
                ErrorCodes.NAME_TRACKED_ALREADY,
                "the owner already tracks this path")
            .with("id", name.id()));
  }

  private static ProblemException tooMany(String scope, int allowed) {
    return new ProblemException(
        Problem.of(
                Problem.Kind.LIMIT,
                ErrorCodes.TOO_MANY_TRACKED_NAMES,
                "the limit on tracked names is reached; stop tracking another name")
            .with("limit_of", scope)
            .with("allowed", allowed));
  }

  private void checkInterval(Duration interval) {
    if (interval.compareTo(limits.intervalMin()) < 0 || interval.compareTo(INTERVAL_MAX) > 0) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_TRACKING_INTERVAL,
                  "the interval is outside the range that the server allows")
              .with("min", DurationText.print(limits.intervalMin()))
              .with("max", DurationText.print(INTERVAL_MAX)));
    }
  }

  /// Returns a name.
  ///
  /// @param owner the only owner whose names the caller may see; null for all
  /// @throws ProblemException `tracked_name_not_found`
  public TrackedName require(String id, @Nullable Owner owner) {
    TrackedName name = ID.matcher(id).matches() ? records.find(id) : null;
    if (name == null || (owner != null && owner.number() != name.owner())) {
      throw notFound();
    }
    return name;
  }

  private static ProblemException notFound() {
    return new ProblemException(
        Problem.of(
            Problem.Kind.NOT_FOUND, ErrorCodes.TRACKED_NAME_NOT_FOUND, "tracked name not found"));
  }

  /// Returns the names of one owner or of all, in the order of their IDs.
  public List<TrackedName> page(@Nullable Owner owner, String after, int max) {
    return owner == null ? records.page(after, max) : records.page(owner.number(), after, max);
  }

  /// Changes the settings. New pin options apply to later versions.
  public TrackedName change(TrackedName name, UnaryOperator<Settings> edit) {
    Settings edited = edit.apply(name.settings());
    if (!edited.interval().equals(name.settings().interval())) {
      checkInterval(edited.interval());
    }
    if (!edited.spec().equals(name.settings().spec())) {
      services.presetRequests().check(name.owner(), VersionWriter.specOf(name.with(edited)));
    }
    return update(name, stored -> stored.with(edit.apply(stored.settings())));
  }

  /// Schedules a resolution, and another attempt at a version that has failed.
  public TrackedName refresh(TrackedName name) {
    return update(name, stored -> stored.withRefresh(stored.removal() == Removal.NONE));
  }

  private TrackedName update(TrackedName name, UnaryOperator<TrackedName> change) {
    services.owners().require(name.owner()).checkMayWrite();
    checkActor(name);
    boolean limited = ActorRules.isLimited(Actor.current());
    AtomicBoolean unchecked = new AtomicBoolean();
    TrackedName changed =
        records.update(
            name.id(),
            stored -> {
              unchecked.set(limited && !stored.equals(name));
              return unchecked.get() ? stored : change.apply(stored);
            });
    if (changed == null) {
      throw notFound();
    }
    if (unchecked.get()) {
      // The name has changed since the check, and may have a version in another class.
      return update(changed, change);
    }
    scheduler.wake(changed);
    return changed;
  }

  /// Any change of a name can remove its versions, which keep the class that they were created in.
  /// The name itself is the actor of that removal, so the store does not check the caller.
  private void checkActor(TrackedName name) {
    services.presetRequests().checkActor(name.owner(), name.settings().spec());
    Actor actor = Actor.current();
    if (ActorRules.isLimited(actor)) {
      for (Version version : name.versions().all()) {
        ActorRules.checkClass(actor, services.store().request(version.request()));
      }
    }
  }

  /// Stops tracking a name. If the call fails midway, the removal continues in the background.
  ///
  /// @return null, or the name if its removal has to wait for a rejected request
  public @Nullable TrackedName untrack(TrackedName name, boolean unpin) {
    TrackedName left =
        writer.settle(
            update(
                name,
                stored ->
                    stored.with(
                        unpin || stored.removal() == Removal.UNPIN
                            ? Removal.UNPIN
                            : Removal.KEEP_PINS)));
    if (left == null) {
      scheduler.deleted(name.id());
    }
    return left;
  }

  /// The removal of the owner deletes the requests, or hands them over as ordinary ones.
  private void removeAll(Owner owner) {
    for (List<TrackedName> page = records.page(owner.number(), "", PAGE);
        !page.isEmpty();
        page = records.page(owner.number(), "", PAGE)) {
      for (TrackedName name : page) {
        records.update(name.id(), _ -> null);
        scheduler.deleted(name.id());
      }
    }
  }

  /// Compares a name with its pins, so that a version whose request is gone is not shown.
  public View view(TrackedName read) {
    TrackedName name = read;
    while (true) {
      Versions stored = name.versions();
      Map<Cid, Pin> pins = writer.pinsOf(stored);
      // A creation moves a version from its request to a retention, which is not listed yet.
      Versions held = stored.creation() == null ? VersionWriter.held(stored, pins) : stored;
      TrackedName again = held.equals(stored) ? name : records.find(name.id());
      if (again == null || again.equals(name)) {
        return view(name.with(scheduler.withRecentTimes(name)).with(held), pins);
      }
      name = again;
    }
  }

  private View view(TrackedName name, Map<Cid, Pin> pins) {
    Version pending = name.versions().pending();
    Pin pin = pending == null ? null : pins.get(pending.cid());
    PinStatus status = pending == null || pin == null ? null : pin.statusOf(pending.request());
    NameError error = name.resolution().error();
    if (error == null && !name.versions().rejections().isEmpty()) {
      error = name.versions().rejections().getFirst();
    }
    if (error == null && pending != null && pin != null) {
      error = failureOf(pending, pin);
    }
    return new View(name, status, error);
  }

  private @Nullable NameError failureOf(Version version, Pin pin) {
    if (services.pins().isDenied(pin.cid())) {
      return new NameError(ErrorCodes.CID_DENIED, PinRules.DENIED, pin.updated(), pin.cid());
    }
    if (pin.hasRejectedOnQuota(version.request()) || OverQuota.hasFailed(pin)) {
      return new NameError(ErrorCodes.QUOTA_EXCEEDED, OverQuota.REJECTED, pin.updated(), pin.cid());
    }
    if (pin.statusOf(version.request()) != PinStatus.FAILED) {
      return null;
    }
    String cause =
        pin.placements().values().stream()
            .map(Placement::error)
            .filter(error -> !error.isEmpty())
            .findFirst()
            .orElse("");
    Problem failure =
        Problem.of(
            Problem.Kind.UNAVAILABLE,
            ErrorCodes.VERSION_FAILED,
            "The new version could not be pinned.");
    return NameError.of(failure.with("said", cause), pin.updated(), pin.cid());
  }
}
