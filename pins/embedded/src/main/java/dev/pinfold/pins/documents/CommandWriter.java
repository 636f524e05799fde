package dev.pinfold.pins.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.base.access.Actor;
import dev.pinfold.documents.Access;
import dev.pinfold.documents.DatabaseTransaction;
import dev.pinfold.documents.value.Path;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PinStatus;
import dev.pinfold.model.RequestChange;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.ActorRules;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RequestEventRules;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Applies commands inside transactions: reads a pin, applies the rules, writes the result.
final class CommandWriter {

  private static final Path STATUS = Path.parse("status");

  private final Versions versions;
  private final PeerAliases aliases;
  private final PinRecords records;
  private final RequestEventLog requestEvents;
  private final PinRules rules;
  private final Clock clock;

  CommandWriter(
      Versions versions,
      PeerAliases aliases,
      PinRules rules,
      Clock clock,
      PinRecords records,
      RequestEventLog requestEvents) {
    this.requestEvents = requestEvents;
    this.records = records;
    this.aliases = aliases;
    this.versions = versions;
    this.rules = rules;
    this.clock = clock;
  }

  /// Declares what a submission will certainly write, so that its locks are taken in order.
  void plan(Submission submission, Access access) {
    Command command = submission.command();
    String cid = command.cid().toString();
    access.writes(DocumentPinStore.PINS, cid);
    switch (command) {
      case Command.Want want -> access.writes(DocumentPinStore.REQUESTS, RequestKey.of(want.id()));
      case Command.Release release -> {
        RequestId id = release.id();
        if (id != null) {
          access.writes(DocumentPinStore.REQUESTS, RequestKey.of(id));
        }
      }
      case Command.HandOver over -> {
        access.writes(DocumentPinStore.REQUESTS, RequestKey.of(over.id()));
        access.writes(DocumentPinStore.REQUESTS, RequestKey.of(over.id().of(over.to())));
      }
      case Command.Assign _, Command.Acknowledge _, Command.Recover _, Command.Verify _ -> {}
    }
    Operation operation = submission.operation();
    if (operation != null) {
      access.writes(OperationDocument.collection(operation), OperationDocument.key(operation));
    }
  }

  /// The answer to a repeated operation.
  ///
  /// @param document the stored outcome of the operation
  Outcome repeat(ValueReader document, Operation operation) {
    OperationDocument.Stored first = OperationDocument.decode(document, aliases);
    if (!Arrays.equals(first.hash(), operation.hash())) {
      return new Outcome.Refused(
          Problem.of(
                  Problem.Kind.CONFLICT,
                  ErrorCodes.OPERATION_REUSED,
                  "the operation id was already used for a different request; use a new id")
              .with("operation", operation.id()));
    }
    return new Outcome.Done(first.pin(), first.request(), true);
  }

  /// Applies submissions in order, until their pins and requests reach `bytesMax`.
  Written apply(DatabaseTransaction transaction, List<Submission> submissions, long bytesMax) {
    List<Change> written = new ArrayList<>();
    long bytes = 0;
    CounterDeltas counting = new CounterDeltas();
    List<Outcome> outcomes = new ArrayList<>(submissions.size());
    for (Submission submission : submissions) {
      outcomes.add(apply(transaction, counting, submission, written));
      bytes += heapBytes(outcomes.getLast());
      if (bytes >= bytesMax) {
        break;
      }
    }
    counting.addTo(transaction, aliases);
    return new Written(outcomes, written, counting.accounts());
  }

  /// The outcomes of the submissions that a transaction applied, and their changes.
  record Written(List<Outcome> outcomes, List<Change> changes, Set<Integer> accounts) {}

  static long heapBytes(Outcome outcome) {
    return outcome instanceof Outcome.Done(Pin pin, PinRequest request, _)
        ? (pin == null ? 0L : pin.heapBytes()) + (request == null ? 0 : request.spec().heapBytes())
        : 0;
  }

  private Outcome apply(
      DatabaseTransaction transaction,
      CounterDeltas counting,
      Submission submission,
      List<Change> written) {
    Operation operation = submission.operation();
    if (operation != null) {
      ValueReader first =
          transaction.read(
              OperationDocument.collection(operation), OperationDocument.key(operation));
      if (first != null) {
        return repeat(first, operation);
      }
    }
    Cid cid = submission.command().cid();
    String id = cid.toString();
    ValueReader document = transaction.read(DocumentPinStore.PINS, id);
    Pin pin = document == null ? null : records.decode(cid, document, transaction::read);
    long version = versions.next();
    Instant now = Instant.ofEpochMilli(clock.millis());
    Function<RequestId, @Nullable PinRequest> requests = wanted -> request(transaction, wanted);
    Change change =
        ActorRules.apply(
            rules.apply(pin, submission.command(), requests, now, version),
            submission,
            Actor.current(),
            requests);
    if (!change.isEmpty()) {
      List<RequestChange> changed = write(transaction, counting, id, change, EventLog.in(document));
      if (requestEvents.hasWebhooks()) {
        new RequestEventRules(version, now, cid, change.after(), change.events())
            .eventsOf(changed)
            .forEach(event -> requestEvents.record(transaction, event));
      }
      counting.usage(change.before(), change.after(), now);
      written.add(change);
    }
    if (operation != null && change.outcome() instanceof Outcome.Done done) {
      transaction.put(
          OperationDocument.collection(operation),
          OperationDocument.key(operation),
          out -> OperationDocument.write(operation, now, cid, done, aliases, out));
    }
    return change.outcome();
  }

  static @Nullable PinRequest request(DatabaseTransaction transaction, RequestId id) {
    ValueReader document = transaction.read(DocumentPinStore.REQUESTS, RequestKey.of(id));
    return document == null ? null : RequestDocument.decode(id, document);
  }

  /// Writes a change, and returns its effect on each request.
  ///
  /// @param recent the event log in the pin's document
  List<RequestChange> write(
      DatabaseTransaction transaction,
      CounterDeltas counting,
      String id,
      Change change,
      String recent) {
    Pin before = change.before();
    Pin after = change.after();
    String log =
        EventsDocument.append(transaction, id, recent, change.events(), after == null, aliases);
    if (after == null) {
      transaction.delete(DocumentPinStore.PINS, id);
    } else if (change.changesPin() || !log.equals(recent)) {
      transaction.put(
          DocumentPinStore.PINS, id, out -> PinDocument.write(after, log, aliases, out));
    }
    records.writePages(transaction, id, before, after);
    counting.placed(before, -1);
    counting.placed(after, 1);
    for (PinRequest request : change.put()) {
      boolean made =
          transaction.put(
              DocumentPinStore.REQUESTS,
              RequestKey.of(request.id()),
              out -> RequestDocument.write(request, out));
      if (!made) {
        if (before == null || before.requests().find(request.id()) == null) {
          throw new ProblemException(
              Problem.of(
                      Problem.Kind.CONFLICT,
                      ErrorCodes.REQUEST_EXISTS,
                      "a request with this id already exists on another CID")
                  .with("request", request.id()));
        }
        counting.request(request.owner(), before.statusOf(request.id()), -1);
      }
      counting.request(request.owner(), Objects.requireNonNull(after).statusOf(request.id()), 1);
    }
    for (PinRequest request : change.removed()) {
      transaction.delete(DocumentPinStore.REQUESTS, RequestKey.of(request.id()));
      counting.request(request.owner(), Objects.requireNonNull(before).statusOf(request.id()), -1);
    }
    List<RequestChange> changed = RequestChange.between(before, after);
    if (before != null && after != null) {
      restate(transaction, counting, change, changed);
    }
    return changed;
  }

  /// Updates the status of the pin's other requests.
  private static void restate(
      DatabaseTransaction transaction,
      CounterDeltas counting,
      Change change,
      List<RequestChange> changed) {
    Set<RequestId> written = change.put().stream().map(PinRequest::id).collect(Collectors.toSet());
    for (RequestChange request : changed) {
      PinStatus had = request.had();
      PinStatus has = request.has();
      if (had != null && has != null && had != has && !written.contains(request.id())) {

        byte[] status = DocumentPinStore.utf8(Integer.toString(has.number()));
        String key = RequestKey.of(request.id());
        // Every writer of a request locks its pin first, so this unplanned lock is free.
        transaction.lockForUpdate(DocumentPinStore.REQUESTS, key);
        transaction.set(DocumentPinStore.REQUESTS, key, STATUS, status);
        counting.request(request.id().owner(), had, -1);
        counting.request(request.id().owner(), has, 1);
      }
    }
  }
}
