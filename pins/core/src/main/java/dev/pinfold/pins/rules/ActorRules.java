package dev.pinfold.pins.rules;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.Submission;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Applies an [Actor] to the change that [PinRules] has computed: it enforces the actor's storage
/// classes, and names the request and the actor in the events. Every store calls it inside the
/// atomic write, so it covers all writers.
public final class ActorRules {

  private ActorRules() {}

  /// Returns the change to write, with only the events to store.
  ///
  /// A submission that is not audited stores no event, unless it has an actor and alters an
  /// existing request. The ID of a request that it creates names the import instead.
  ///
  /// @param requests looks up the requests as they were before the change
  public static Change apply(
      Change change,
      Submission submission,
      @Nullable Actor actor,
      Function<RequestId, @Nullable PinRequest> requests) {
    List<PinEvent> events = submission.audited() ? change.events() : List.of();
    if (actor == null
        || !isAttributed(submission.command())
        || !(change.outcome() instanceof Outcome.Done done)) {
      return change.withEvents(events);
    }
    PinRequest request = done.request();
    Pin before = change.before();
    PinRequest previous =
        request != null
                && before != null
                && submission.command() instanceof Command.Want
                && before.requests().find(request.id()) != null
            ? requests.apply(request.id())
            : null;
    try {
      checkClass(actor, previous);
      checkClass(actor, request);
    } catch (ProblemException e) {
      return Change.nothing(before, new Outcome.Refused(e.problem()));
    }
    if (!submission.audited() && previous != null && alters(change, previous)) {
      events = change.events().stream().filter(e -> e.kind() == PinEvent.Kind.CHANGED).toList();
    }
    List<PinEvent> attributed = new ArrayList<>(events.size());
    for (PinEvent event : events) {
      attributed.add(attribute(event, request == null ? null : request.id(), actor.name()));
    }
    return change.withEvents(attributed);
  }

  private static boolean isAttributed(Command command) {
    return switch (command) {
      case Command.Want _, Command.Release _, Command.HandOver _, Command.Recover _ -> true;
      case Command.Assign _, Command.Acknowledge _, Command.Verify _ -> false;
    };
  }

  /// A repeated import rewrites every request, and must not add an event to each pin.
  private static boolean alters(Change change, PinRequest previous) {
    Pin before = change.before();
    Pin after = change.after();
    return !change.put().getFirst().spec().equals(previous.spec())
        || (before != null && after != null && !before.allocations().equals(after.allocations()));
  }

  /// Returns an event with its request and actor, if its kind stores them.
  public static PinEvent attribute(PinEvent event, @Nullable RequestId request, String actor) {
    if (!EventDetails.hasActor(event.kind())) {
      return event;
    }
    String details = new EventDetails(event.details(), request, actor).encode(event.kind());
    return new PinEvent(event.at(), event.kind(), event.owner(), event.peer(), details);
  }

  /// Checks that an actor may create, change or remove a request. Retentions are exempt, because
  /// they only keep the content of another request.
  ///
  /// @throws ProblemException `class_not_allowed`
  public static void checkClass(@Nullable Actor actor, @Nullable PinRequest request) {
    if (request != null && !request.id().isRetention() && isLimited(actor)) {
      checkClass(actor, PlacementNotes.className(request.spec()));
    }
  }

  /// Checks that an actor may use a storage class.
  ///
  /// @param name empty for a request without a class
  /// @throws ProblemException `class_not_allowed`
  public static void checkClass(@Nullable Actor actor, String name) {
    if (actor != null && isLimited(actor) && !actor.storageClasses().contains(name)) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.CLASS_NOT_ALLOWED,
                  "the token may change only requests of these storage classes: "
                      + String.join(", ", actor.storageClasses()))
              .with("class", name));
    }
  }

  /// Returns whether an actor is limited to some storage classes.
  public static boolean isLimited(@Nullable Actor actor) {
    return actor != null && !actor.storageClasses().isEmpty();
  }
}
