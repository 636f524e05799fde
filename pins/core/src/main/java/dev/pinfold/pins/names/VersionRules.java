package dev.pinfold.pins.names;

import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.names.TrackedName.Removal;
import dev.pinfold.pins.names.Versions.Creation;
import dev.pinfold.pins.names.Versions.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides which versions of a tracked name to request, keep and remove. Uses no clock and no I/O.
public final class VersionRules {

  /// The minimum time before a rejected version is requested again.
  public static final Duration REJECTION_DELAY = Duration.ofMinutes(10);

  private VersionRules() {}

  /// Forgets the versions whose request was removed by hand, by expiry or by a takedown.
  public static Versions prune(Versions versions, Predicate<Version> isHeld) {
    Version pending = versions.pending();
    return new Versions(
        versions.complete().stream().filter(isHeld).toList(),
        pending != null && isHeld.test(pending) ? pending : null,
        versions.creation(),
        versions.obsolete(),
        versions.rejections());
  }

  /// Returns the next state of a name that has no creation and no obsolete request outstanding.
  ///
  /// @param held the name's versions after [#prune]
  /// @param isSafe whether a version has its minimum number of replicas on disk
  /// @param newVersion creates the version for a CID, with a new request ID
  public static Versions plan(
      TrackedName name,
      Versions held,
      Predicate<Version> isSafe,
      Function<Cid, Version> newVersion,
      Instant now) {
    if (name.removal() == Removal.UNPIN) {
      return Versions.NONE.withObsolete(withRequests(held.all()));
    }
    Resolution.Target resolved = name.resolution().target();
    Cid target = resolved == null ? null : resolved.cid();
    List<Version> complete = new ArrayList<>(held.complete());
    Version pending = held.pending();
    if (pending != null && isSafe.test(pending)) {
      complete.addFirst(pending);
      pending = null;
    }
    Version revisited = held.find(target);
    if (revisited != null) {
      complete.remove(revisited);
      complete.addFirst(revisited);
    }
    int keep = name.settings().keep();
    List<Version> obsolete = new ArrayList<>();
    if (complete.size() > keep && isSafe.test(complete.getFirst())) {
      List<Version> surplus = complete.subList(keep, complete.size());
      obsolete.addAll(withRequests(surplus));
      surplus.clear();
    }

    Versions kept = new Versions(complete, pending, null, obsolete, List.of());
    Version retained = kept.retained();
    boolean tracking = name.removal() == Removal.NONE;
    Cid wanted = tracking && kept.find(target) == null ? target : null;
    // A name that stops must not leave a complete version that depends on an incomplete one.
    boolean abandoned = pending != null && (revisited != null || (!tracking && retained != null));
    Cid restored = retained != null && (pending == null || abandoned) ? retained.cid() : null;
    List<NameError> rejections =
        held.rejections().stream()
            .filter(each -> Stream.of(wanted, restored).anyMatch(cid -> isAbout(each, cid)))
            .toList();
    kept = kept.withRejections(rejections);
    RequestId replaced = pending == null ? null : pending.request();
    if (wanted != null
        && (pending == null || !pending.cid().equals(wanted))
        && mayRequest(wanted, rejections, now)) {
      if (pending == null && retained == null && complete.size() >= keep) {
        replaced = complete.getLast().request();
      }
      return kept.withCreation(new Creation(newVersion.apply(wanted), replaced));
    }
    if (restored != null && mayRequest(restored, rejections, now)) {
      return kept.withCreation(new Creation(newVersion.apply(restored), replaced));
    }
    if (pending != null && abandoned) {
      obsolete.add(pending);
      return new Versions(complete, null, null, obsolete, rejections);
    }
    return kept;
  }

  private static List<Version> withRequests(List<Version> versions) {
    return versions.stream().filter(version -> !version.retained()).toList();
  }

  private static boolean isAbout(NameError rejection, @Nullable Cid cid) {
    return Objects.equals(rejection.cid(), cid);
  }

  private static boolean mayRequest(Cid cid, List<NameError> rejections, Instant now) {
    return rejections.stream()
        .filter(each -> isAbout(each, cid))
        .allMatch(each -> Duration.between(each.at(), now).abs().compareTo(REJECTION_DELAY) >= 0);
  }

  /// Returns the state after the outstanding request was created.
  public static Versions created(Versions versions) {
    Creation creation = Objects.requireNonNull(versions.creation());
    Version made = creation.version();
    Version displaced = versions.displaced();
    List<Version> obsolete = new ArrayList<>(versions.obsolete());
    List<Version> complete = new ArrayList<>();
    for (Version version : versions.complete()) {
      boolean restored = version.cid().equals(made.cid());
      if (restored && !version.retained()) {
        obsolete.add(version);
      }
      complete.add(
          restored || version.equals(displaced)
              ? new Version(version.cid(), made.request(), !restored, version.since())
              : version);
    }
    Version pending = versions.pending();
    if (pending != null && !pending.request().equals(creation.replaced())) {
      obsolete.add(pending);
    }
    return new Versions(
        complete,
        versions.find(made.cid()) == null ? made : null,
        null,
        obsolete,
        without(versions.rejections(), made.cid()));
  }

  /// Returns the state after the outstanding request was rejected.
  public static Versions rejected(Versions versions, NameError rejection) {
    return versions
        .withCreation(null)
        .withRejections(
            Stream.concat(
                    Stream.of(rejection), without(versions.rejections(), rejection.cid()).stream())
                .toList());
  }

  private static List<NameError> without(List<NameError> rejections, @Nullable Cid cid) {
    return rejections.stream().filter(each -> !isAbout(each, cid)).toList();
  }
}
