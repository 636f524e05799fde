package dev.pinfold.pins.jobs;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.SpecEdit;
import dev.pinfold.pins.states.RequestState;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The specification of a job. The component names are part of the stored format.
///
/// @param edit the change for [Action#CHANGE]; for [Action#ADD], it is applied to the default spec
/// @param versions the confirmed requests with their versions, by ID. The job acts on no other
///   request or version. Null if the caller has not listed them
public record Order(
    Action action,
    Selection selection,
    SpecEdit edit,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Map<String, Long> versions) {

  /// Returns whether a request was confirmed, in any version.
  boolean includes(PinRequest request) {
    return versions == null || versions.containsKey(request.id().toString());
  }

  /// Returns the confirmed version of a request, or else its current one.
  long versionOf(PinRequest request) {
    return versions == null
        ? request.version()
        : versions.getOrDefault(request.id().toString(), request.version());
  }

  /// The pins of a job.
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
  @JsonSubTypes({
    @JsonSubTypes.Type(name = "matching", value = Matching.class),
    @JsonSubTypes.Type(name = "chosen", value = Chosen.class),
    @JsonSubTypes.Type(name = "added", value = Added.class),
    @JsonSubTypes.Type(name = "failing", value = Failing.class)
  })
  public sealed interface Selection {}

  /// Requests that match a query.
  ///
  /// @param asOf when they were counted: those that were made later are skipped
  /// @param state a further condition, or null
  /// @param confirmed the most requests to act on; null for no limit
  public record Matching(
      RequestQuery query,
      Instant asOf,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable RequestState state,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long confirmed)
      implements Selection {

    public Matching(RequestQuery query, Instant asOf) {
      this(query, asOf, null, null);
    }
  }

  /// Requests by their ids.
  public record Chosen(List<RequestId> ids) implements Selection {}

  /// Pins that an owner is to have.
  public record Added(int owner, List<Named> pins) implements Selection {}

  /// A pin to add.
  public record Named(Cid cid, String name) {}

  /// Pins with a placement whose last attempt has failed.
  ///
  /// @param peer null for any
  /// @param confirmed the most pins to retry; null for no limit
  public record Failing(
      @Nullable String peer, @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long confirmed)
      implements Selection {}
}
