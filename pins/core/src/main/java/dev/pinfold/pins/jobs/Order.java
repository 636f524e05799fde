package dev.pinfold.pins.jobs;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.pinfold.model.Cid;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.RequestQuery;
import dev.pinfold.pins.service.SpecEdit;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The specification of a job. The component names are part of the stored format.
///
/// @param edit the change for [Action#CHANGE]; for [Action#ADD], it is applied to the default spec
public record Order(Action action, Selection selection, SpecEdit edit) {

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
  public record Matching(RequestQuery query, Instant asOf) implements Selection {}

  /// Requests by their ids.
  public record Chosen(List<RequestId> ids) implements Selection {}

  /// Pins that an owner is to have.
  public record Added(int owner, List<Named> pins) implements Selection {}

  /// A pin to add.
  public record Named(Cid cid, String name) {}

  /// Pins with a placement whose last attempt has failed.
  ///
  /// @param peer null for any
  public record Failing(@Nullable String peer) implements Selection {}
}
