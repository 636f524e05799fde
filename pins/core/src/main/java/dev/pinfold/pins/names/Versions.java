package dev.pinfold.pins.names;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.records.AsText;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The versions of a tracked name. A request is listed here before it is created and until it is
/// removed, so a crash leaves none behind.
///
/// @param complete the versions that have been safely pinned, starting with the current one
/// @param pending a version that is requested but not yet complete
/// @param creation a request that may not have been created yet
/// @param obsolete the requests to remove
/// @param rejections the last rejection of each version that needs a request
public record Versions(
    List<Version> complete,
    @Nullable Version pending,
    @Nullable Creation creation,
    List<Version> obsolete,
    List<NameError> rejections) {

  public static final Versions NONE = new Versions(List.of(), null, null, List.of(), List.of());

  /// A CID to which the name has pointed.
  ///
  /// @param request the version's own request or, if it is retained, the one that replaced it
  /// @param retained whether a retention keeps the version pinned
  /// @param since the time at which the version was first requested
  public record Version(Cid cid, RequestId request, boolean retained, @AsText Instant since) {}

  /// The intention to create a version's request.
  ///
  /// @param replaced the request that the new one replaces, or null
  public record Creation(@JsonUnwrapped Version version, @Nullable RequestId replaced) {}

  public Versions {
    complete = List.copyOf(complete);
    obsolete = List.copyOf(obsolete);
    rejections = List.copyOf(rejections);
  }

  public @Nullable Version current() {
    return complete.isEmpty() ? null : complete.getFirst();
  }

  /// Returns the complete versions and the pending one.
  public List<Version> all() {
    return Stream.concat(complete.stream(), Stream.ofNullable(pending)).toList();
  }

  /// Returns whether a request belongs to any version, including an obsolete one.
  public boolean lists(RequestId request) {
    return (creation != null && creation.version.request.equals(request))
        || Stream.concat(all().stream(), obsolete.stream())
            .anyMatch(version -> version.request.equals(request));
  }

  /// Returns the complete version with a CID, or null.
  public @Nullable Version find(@Nullable Cid cid) {
    return complete.stream()
        .filter(version -> Objects.equals(version.cid, cid))
        .findAny()
        .orElse(null);
  }

  /// Returns the complete version that has no request of its own, or null.
  public @Nullable Version retained() {
    return complete.stream().filter(Version::retained).findAny().orElse(null);
  }

  /// Returns the complete version that needs a retention for the request that is being created.
  public @Nullable Version displaced() {
    return creation == null
        ? null
        : complete.stream()
            .filter(version -> version.retained || version.request.equals(creation.replaced))
            .filter(version -> !version.cid.equals(creation.version.cid))
            .findAny()
            .orElse(null);
  }

  /// Returns whether a complete version depends on the retention of `root` for `successor`.
  public boolean needsRetention(Cid root, RequestId successor) {
    Version version = find(root);
    return version != null
        && ((version.retained && version.request.equals(successor))
            || (creation != null
                && creation.version.request.equals(successor)
                && version.equals(displaced())));
  }

  public Versions withCreation(@Nullable Creation next) {
    return new Versions(complete, pending, next, obsolete, rejections);
  }

  public Versions withObsolete(List<Version> next) {
    return new Versions(complete, pending, creation, next, rejections);
  }

  public Versions withRejections(List<NameError> next) {
    return new Versions(complete, pending, creation, obsolete, next);
  }
}
