package dev.pinfold.pins.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.Actor;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.transaction.Change;
import dev.pinfold.documents.transaction.CommittedChanges;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.EventDetails;
import dev.pinfold.pins.PinEvent;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.RequestEvent;
import dev.pinfold.pins.records.RecordKind;
import dev.pinfold.pins.rules.RequestEventRules;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Fills the [RequestEventLog] once with the events that release 1.0.0 had yet to collect.
///
/// Its commits after the webhooks' position name only the changed requests. Their events are
/// derived from each pin's state and history, as that release did, so this must precede the first
/// command. Repeating it after a crash overwrites the same documents, which adds no event.
///
/// @param store the store that is being opened, for reads
record RequestEventUpgrade(Database database, PinStore store, RequestEventLog log) {

  /// The engine counter that is 1 after the upgrade.
  private static final String DONE = "request-events";

  private static final int COMMITS_PER_READ = 64;

  /// How long before its commit a history entry may have been timestamped.
  private static final Duration COMMIT_DELAY_MAX = Duration.ofMinutes(1);

  void run() {
    if (database.counter(DONE) != 0) {
      return;
    }
    long end = database.sequence();
    long start = position(end);
    for (long position = start; position < end; ) {
      List<CommittedChanges> commits = commitsAfter(position);
      position = commits.isEmpty() ? end : commits.getLast().sequence();
      for (CommittedChanges commit : commits) {
        List<RequestEvent> events = eventsOf(commit, start);
        if (!events.isEmpty()) {
          database.transact(transaction -> {
            events.forEach(event -> log.record(transaction, event));
            return events.size();
          });
        }
      }
    }
    database.transact(transaction -> {
      transaction.add(DONE, 1);
      return true;
    });
  }

  /// Returns the number up to which events were collected, or `end` if none are needed.
  private long position(long end) {
    ValueReader cursor = database.collection(RecordKind.WEBHOOK_STATE.storedName()).read("cursor");
    if (cursor == null || !log.hasWebhooks()) {
      return end;
    }
    String history = "";
    long number = 0;
    for (ValueReader field = cursor.children(); field.next(); ) {
      switch (field.name()) {
        case "history" -> history = field.string();
        case "number" -> number = field.integer();
        default -> {}
      }
    }
    return store.continues(history) ? number : end;
  }

  private List<CommittedChanges> commitsAfter(long position) {
    try {
      return database.changes(position, COMMITS_PER_READ);
    } catch (ProblemException e) {
      if (!e.problem().code().equals(ErrorCodes.CHANGES_GONE)) {
        throw e;
      }
      // The collector finds the same gap, and notifies the receivers.
      return List.of();
    }
  }

  /// A command writes its pin before its requests.
  private List<RequestEvent> eventsOf(CommittedChanges commit, long start) {
    List<RequestEvent> events = new ArrayList<>();
    Cid cid = null;
    for (Change change : commit.changes()) {
      if (change.collection().equals(DocumentPinStore.PINS)) {
        cid = Cid.parse(change.id());
      } else if (cid != null && change.collection().equals(DocumentPinStore.REQUESTS)) {
        RequestId id = RequestKey.parse(change.id());
        if (!id.isRetention()) {
          events.addAll(eventsOf(cid, id, change.kind(), commit.time(), start));
        }
      }
    }
    return events;
  }

  private List<RequestEvent> eventsOf(
      Cid cid, RequestId id, Change.Kind kind, Instant at, long start) {
    List<PinEvent> history =
        store.events(cid, PinImage.EVENTS_MAX).stream()
            .filter(entry -> entry.owner() == id.owner())
            .filter(entry -> !entry.at().isBefore(at.minus(COMMIT_DELAY_MAX)))
            .filter(entry -> !Actor.TIERS.name().equals(EventDetails.of(entry).actor()))
            .toList();
    if (kind == Change.Kind.DELETED) {
      return history.stream()
          .filter(entry -> EventDetails.isRemoval(entry.kind()))
          .filter(entry -> id.equals(EventDetails.of(entry).request()))
          .map(entry -> removal(entry, id, cid, start))
          .toList();
    }
    Pin pin = store.pin(cid);
    RequestRef request = pin == null ? null : pin.requests().find(id);
    if (pin == null || request == null || !mayHaveDecided(kind, pin, history)) {
      return List.of();
    }
    return new RequestEventRules(start, at, cid, pin, history)
        .eventsOf(List.of(new RequestChange(id, null, null, request, pin.statusOf(request))));
  }

  private static RequestEvent removal(PinEvent entry, RequestId id, Cid cid, long start) {
    RequestEvent.Kind kind =
        entry.kind() == PinEvent.Kind.EXPIRED
            ? RequestEvent.Kind.EXPIRED
            : RequestEvent.Kind.REMOVED;
    return new RequestEvent(start, entry.at(), kind, id, cid, "", 0, "");
  }

  /// Imports, hand-overs and edits of a completely replicated pin had no event.
  private static boolean mayHaveDecided(Change.Kind kind, Pin pin, List<PinEvent> history) {
    return switch (kind) {
      case UPDATED -> true;
      case CREATED -> history.stream().anyMatch(entry -> entry.kind() == PinEvent.Kind.REQUESTED);
      case REPLACED ->
          history.stream().anyMatch(entry -> entry.kind() == PinEvent.Kind.CHANGED)
              && pin.placements().values().stream().anyMatch(each -> !each.status().isSettled());
      case DELETED -> false;
    };
  }
}
