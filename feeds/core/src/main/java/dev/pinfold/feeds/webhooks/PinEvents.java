package dev.pinfold.feeds.webhooks;

import dev.pinfold.base.access.Actor;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinIntent;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinEvent.Kind;
import dev.pinfold.pins.rules.OverQuota;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives webhook events from the state and history of a changed pin. The result depends only on
/// the arguments, and the same event always has the same [key][Event#key].
final class PinEvents {

  /// @param request null for a removal that an earlier version of the server recorded
  /// @param key identifies the event among those of its type
  /// @param error the reason for a failure; otherwise empty
  record Event(
      EventType type,
      int owner,
      @Nullable RequestId request,
      String key,
      Instant at,
      String error) {}

  /// A placement, and the time at which its peer reported its status.
  private record Report(Placement placement, Instant at) {

    /// Every later check of a replica advances [Placement#observed], so the history comes first.
    static Report of(String peer, Placement placement, List<PinEvent> history) {
      return new Report(
          placement,
          history.stream()
              .filter(entry -> entry.kind() == Kind.PINNED && entry.peer().equals(peer))
              .map(PinEvent::at)
              .findFirst()
              .filter(_ -> placement.status() == PlacementStatus.PINNED)
              .filter(at -> !at.isBefore(placement.assigned()))
              .orElse(placement.observed()));
    }
  }

  private PinEvents() {}

  /// Returns the events that occurred at `from` or later.
  ///
  /// @param pin null if the pin is gone
  /// @param stored the history, newest first
  static List<Event> of(Cid cid, @Nullable Pin pin, List<PinEvent> stored, Instant from) {
    // A change of tier is not an edit that could decide the status.
    List<PinEvent> history =
        stored.stream()
            .filter(entry -> !Actor.TIERS.name().equals(EventDetails.of(entry).actor()))
            .toList();
    List<PinEvent> recent =
        history.reversed().stream().filter(entry -> !entry.at().isBefore(from)).toList();
    List<Event> events = new ArrayList<>();
    for (PinEvent entry : recent) {
      if (entry.kind() == Kind.RELEASED || entry.kind() == Kind.EXPIRED) {
        EventDetails details = EventDetails.of(entry);
        events.add(
            new Event(
                entry.kind() == Kind.EXPIRED ? EventType.EXPIRED : EventType.REMOVED,
                entry.owner(),
                details.request(),
                cid + " " + details.text() + " " + entry.at().toEpochMilli(),
                entry.at(),
                ""));
      }
    }
    if (pin != null) {
      events.addAll(quotaFailures(pin, history, from));
    }
    Report deciding = pin == null || OverQuota.hasFailed(pin) ? null : decidingReport(pin, history);
    if (pin == null || deciding == null) {
      return events;
    }
    boolean pinned = pin.status() == PinStatus.PINNED;
    Instant edited = lastEdit(pin, recent);
    for (RequestRef ref : pin.requests()) {
      Instant since = later(deciding.at(), Instant.ofEpochMilli(ref.id().millis()));
      Instant at = since.isBefore(from) ? edited : since;
      if (at != null && ref.isActive()) {
        events.add(
            new Event(
                pinned ? EventType.PINNED : EventType.FAILED,
                ref.owner(),
                ref.id(),
                ref.id() + " " + since.toEpochMilli(),
                at,
                pinned ? "" : deciding.placement().error()));
      }
    }
    return events;
  }

  /// Returns the failures on a byte quota. Their key names the attempt, so it stays the same when
  /// further peers report the excess, and when the failure moves from the pin to the request.
  private static List<Event> quotaFailures(Pin pin, List<PinEvent> history, Instant from) {
    boolean whole = OverQuota.hasFailed(pin);
    List<Event> events = new ArrayList<>();
    for (RequestRef ref : pin.requests()) {
      PinEvent failure = null;
      if (ref.isRejected()) {
        failure =
            history.stream()
                .filter(entry -> entry.kind() == Kind.FAILED && entry.owner() == ref.owner())
                .findFirst()
                .orElse(null);
      } else if (whole) {
        String error =
            pin.placements().values().stream()
                .filter(OverQuota::hasFailed)
                .findFirst()
                .orElseThrow()
                .error();
        failure = new PinEvent(pin.updated(), Kind.FAILED, ref.owner(), "", error);
      }
      if (failure != null && !failure.at().isBefore(from)) {
        String key = ref.id() + " " + lastRetry(history, failure).toEpochMilli();
        events.add(
            new Event(
                EventType.FAILED, ref.owner(), ref.id(), key, failure.at(), failure.details()));
      }
    }
    return events;
  }

  private static Instant lastRetry(List<PinEvent> history, PinEvent failure) {
    return history.stream()
        .skip(history.indexOf(failure) + 1L)
        .filter(
            entry ->
                entry.kind() == Kind.RECOVERED
                    || (entry.kind() == Kind.CHANGED && entry.owner() == failure.owner()))
        .map(PinEvent::at)
        .filter(at -> !at.isAfter(failure.at()))
        .findFirst()
        .orElse(Instant.EPOCH);
  }

  /// Returns the replica that completed the minimum of a pinned pin, or the placement whose
  /// failure left too few for it. Returns null for other statuses.
  private static @Nullable Report decidingReport(Pin pin, List<PinEvent> history) {
    Stream<Report> oldestFirst =
        pin.placements().entrySet().stream()
            .map(each -> Report.of(each.getKey(), each.getValue(), history))
            .sorted(Comparator.comparing(Report::at));
    long assigned =
        pin.placements().values().stream()
            .filter(each -> each.status().intent() == PinIntent.HELD)
            .count();
    Stream<Report> candidates =
        switch (pin.status()) {
          case PINNED ->
              oldestFirst
                  .filter(each -> each.placement().status() == PlacementStatus.PINNED)
                  .limit(Math.max(1, pin.replicationMin()));
          case FAILED ->
              oldestFirst
                  .filter(each -> each.placement().status() == PlacementStatus.FAILED)
                  .filter(each -> each.placement().due() == null)
                  .limit(Math.max(1, assigned - Math.max(1, pin.replicationMin()) + 1));
          case QUEUED, PINNING -> Stream.empty();
        };
    return candidates.reduce((_, next) -> next).orElse(null);
  }

  /// Returns the time of a recent change that may have decided the status without a peer's report,
  /// by changing the minimum or the peers of an incompletely replicated pin. If the status was
  /// already decided, the event is repeated with its earlier key.
  private static @Nullable Instant lastEdit(Pin pin, List<PinEvent> recent) {
    boolean incomplete =
        pin.placements().values().stream().anyMatch(each -> each.status() != PlacementStatus.PINNED)
            || recent.stream().anyMatch(entry -> entry.kind() == Kind.UNASSIGNED);
    Set<Kind> edits =
        pin.status() == PinStatus.PINNED
            ? EnumSet.of(Kind.CHANGED, Kind.RELEASED, Kind.EXPIRED)
            : EnumSet.of(Kind.CHANGED, Kind.REQUESTED, Kind.UNASSIGNED);
    return recent.reversed().stream()
        .filter(entry -> incomplete && edits.contains(entry.kind()))
        .map(PinEvent::at)
        .findFirst()
        .orElse(null);
  }

  private static Instant later(Instant a, Instant b) {
    return a.isAfter(b) ? a : b;
  }
}
