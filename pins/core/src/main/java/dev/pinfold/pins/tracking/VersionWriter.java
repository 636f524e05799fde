package dev.pinfold.pins.tracking;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinSpec;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinBatches;
import dev.pinfold.pins.assessment.Assessment;
import dev.pinfold.pins.names.NameError;
import dev.pinfold.pins.names.NameRecords;
import dev.pinfold.pins.names.Resolution;
import dev.pinfold.pins.names.TrackedName;
import dev.pinfold.pins.names.TrackedName.Removal;
import dev.pinfold.pins.names.VersionRules;
import dev.pinfold.pins.names.Versions;
import dev.pinfold.pins.names.Versions.Creation;
import dev.pinfold.pins.names.Versions.Version;
import dev.pinfold.pins.requests.Retentions;
import dev.pinfold.pins.service.Services;
import dev.pinfold.pins.service.Withdrawal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Creates and removes the requests that [VersionRules] plans. Each step is stored before it runs,
/// and is idempotent, so any number of servers may run it and may crash at any point.
record VersionWriter(Services services, NameRecords records) {

  /// The metadata key under which a version's request has the tracked path.
  static final String PATH_KEY = "pinfold.tracked-name";

  /// Runs steps until the name has to wait.
  ///
  /// @return the name's new state, or null if it no longer exists
  @Nullable TrackedName settle(TrackedName start) {
    return actor(start).<@Nullable TrackedName>call(() -> runSteps(start));
  }

  /// Returns the actor of the changes that follow from tracking a name.
  static Actor actor(TrackedName name) {
    return Actor.named("tracked-name:" + name.id());
  }

  private @Nullable TrackedName runSteps(TrackedName start) {
    TrackedName name = start;
    Creation unlisted = null;
    while (name != null) {
      Versions versions = name.versions();
      Creation creation = versions.creation();
      if (creation != null) {
        Outcome outcome = create(name, creation);
        if (outcome instanceof Outcome.Refused(Problem problem)) {
          Cid cid = creation.version().cid();
          if (problem.kind() == Problem.Kind.BUSY) {
            return swap(name, versions.withCreation(null));
          }
          NameError error = NameError.of(problem, services.clock().instant(), cid);
          name = swap(name, VersionRules.rejected(versions, error));
        } else {
          unlisted = outcome.orThrow().repeated() ? unlisted : creation;
          name = swap(name, VersionRules.created(versions));
        }
      } else if (unlisted != null && isAbandoned(unlisted.version(), versions)) {
        name = swap(name, versions.withCreation(unlisted));
      } else if (!versions.obsolete().isEmpty()) {
        release(name.owner(), versions.obsolete());
        name = swap(name, versions.withObsolete(List.of()));
      } else {
        Versions planned = plan(name);
        if (!planned.equals(versions)) {
          renewIfRevisited(name);
          name = swap(name, planned);
        } else if (name.removal() == Removal.NONE
            || (versions.retained() != null && versions.pending() == null)) {
          return name;
        } else {
          TrackedName expected = name;
          name = records.update(name.id(), stored -> stored.equals(expected) ? null : stored);
        }
      }
    }
    return null;
  }

  /// Makes the kept version to which a name returns the owner's newest request. A site then stays
  /// on it after the tracking ends.
  private void renewIfRevisited(TrackedName name) {
    Resolution.Target target = name.resolution().target();
    Versions versions = name.versions();
    Version revisited = target == null ? null : versions.find(target.cid());
    if (revisited != null
        && !revisited.retained()
        && (versions.pending() != null || !revisited.equals(versions.current()))) {
      PinRequest request = services.store().request(revisited.request());
      if (request != null) {
        services.presetRequests().renew(request);
      }
    }
  }

  /// Detects a request that this server created while another server saw it rejected.
  private boolean isAbandoned(Version made, Versions versions) {
    return versions.all().stream().noneMatch(each -> each.request().equals(made.request()))
        && versions.obsolete().stream().noneMatch(each -> each.request().equals(made.request()))
        && services.store().request(made.request()) != null;
  }

  /// Stores new versions unless the name has changed. Returns the stored name in either case.
  private @Nullable TrackedName swap(TrackedName expected, Versions next) {
    return records.update(
        expected.id(), stored -> stored.equals(expected) ? stored.with(next) : stored);
  }

  private Outcome create(TrackedName name, Creation creation) {
    Version made = creation.version();
    Version displaced = name.versions().displaced();
    PinRequest holder = displaced == null ? null : services.store().request(holderOf(displaced));
    if (holder != null) {
      // The name needs this retention even if the new request is deleted or is safe at once.
      services.presetRequests().retain(holder, made.cid(), made.request());
    }
    Version current = name.versions().current();
    return services
        .presetRequests()
        .create(
            made.request(),
            made.cid(),
            specOf(name),
            creation.replaced(),
            current == null ? null : current.cid());
  }

  static PinSpec specOf(TrackedName name) {
    PinSpec spec = name.settings().spec();
    String path = name.path().toString();
    Map<String, String> metadata = new TreeMap<>(spec.metadata());
    metadata.put(PATH_KEY, path);
    return spec.toBuilder()
        .name(spec.name().isEmpty() ? path : spec.name())
        .metadata(metadata)
        .build();
  }

  private void release(int owner, List<Version> versions) {
    List<Withdrawal> withdrawals =
        versions.stream().map(version -> Withdrawal.of(version.cid(), version.request())).toList();
    for (Outcome outcome :
        services.pins().releaseExactly(services.owners().require(owner), withdrawals)) {
      if (!(outcome instanceof Outcome.Refused(Problem problem)
          && problem.code().equals(ErrorCodes.NOT_PINNED))) {
        outcome.orThrow();
      }
    }
  }

  private Versions plan(TrackedName name) {
    Map<Cid, Pin> pins = pinsOf(name.versions());
    Instant now = services.clock().instant();
    return VersionRules.plan(
        name,
        held(name.versions(), pins),
        version -> isSafe(version, pins.get(version.cid()), now),
        cid -> new Version(cid, nextId(name), false, now),
        now);
  }

  /// Skips the listed IDs, which a server with a faster clock may have chosen.
  private RequestId nextId(TrackedName name) {
    List<RequestId> used = name.versions().all().stream().map(Version::request).toList();
    long millis = services.presetRequests().nextMillis(name.owner());
    while (used.contains(name.requestId(millis))) {
      millis++;
    }
    return name.requestId(millis);
  }

  Map<Cid, Pin> pinsOf(Versions versions) {
    return PinBatches.byCid(services.store(), versions.all().stream().map(Version::cid).toList());
  }

  /// Returns the versions that still have their request or retention.
  static Versions held(Versions versions, Map<Cid, Pin> pins) {
    return VersionRules.prune(versions, version -> refOf(version, pins.get(version.cid())) != null);
  }

  private static RequestId holderOf(Version version) {
    return version.retained()
        ? Retentions.idOf(version.cid(), version.request())
        : version.request();
  }

  private static @Nullable RequestRef refOf(Version version, @Nullable Pin pin) {
    RequestId id = holderOf(version);
    return pin == null ? null : pin.requests().find(id);
  }

  /// Denied content never supersedes a version, because the operator is about to remove it.
  private boolean isSafe(Version version, @Nullable Pin pin, Instant now) {
    RequestRef ref = refOf(version, pin);
    if (pin == null
        || ref == null
        || pin.statusOf(ref) != PinStatus.PINNED
        || services.pins().isDenied(version.cid())) {
      return false;
    }
    Instant since = Instant.ofEpochMilli(version.request().millis());
    boolean safe = Assessment.of(pin, services.peers().confirmations(), now).isSafeFor(ref, since);
    if (!safe) {
      services.pins().evidence().forRequest(pin, ref, since);
    }
    return safe;
  }
}
