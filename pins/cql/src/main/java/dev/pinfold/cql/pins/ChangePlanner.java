package dev.pinfold.cql.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.cql.pins.Attempt.Planned;
import dev.pinfold.cql.pins.changes.ChangeLog;
import dev.pinfold.cql.pins.changes.FeedSegment;
import dev.pinfold.cql.pins.changes.Unfinished;
import dev.pinfold.cql.pins.lists.Forgettable;
import dev.pinfold.cql.pins.lists.ListDelta;
import dev.pinfold.cql.pins.lists.Lists;
import dev.pinfold.cql.pins.rows.Columns;
import dev.pinfold.cql.pins.rows.PrimaryRowReader;
import dev.pinfold.cql.pins.rows.Stored;
import dev.pinfold.cql.pins.writers.Numbers;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.PlacementNotes;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.rules.Change;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Turns proposals into changes by applying the pin rules to the current pins, which it reads from
/// the database or the cache.
///
/// Safe for use by many threads.
final class ChangePlanner {

  /// Maximum size of a pin's row, or of a request on it. The labels of the pin's requests do not
  /// count, because they could block its repairs. Without pages, they add up to 1.5 MB.
  private static final int BYTES_MAX = 1 << 20;

  private final PrimaryRowReader truth;
  private final KnownPins known;
  private final Lists lists;
  private final ChangeLog log;
  private final Numbers numbers;
  private final Unfinished unfinished;
  private final OperationClaims claims;
  private final FormerRequests formerRequests;

  ChangePlanner(
      PrimaryRowReader truth,
      KnownPins known,
      Lists lists,
      ChangeLog log,
      Numbers numbers,
      Unfinished unfinished,
      OperationClaims claims,
      FormerRequests formerRequests) {
    this.formerRequests = formerRequests;
    this.truth = truth;
    this.known = known;
    this.lists = lists;
    this.log = log;
    this.numbers = numbers;
    this.unfinished = unfinished;
    this.claims = claims;
  }

  /// Plans the changes of unanswered attempts. Answers those without a change.
  ///
  /// @return attempts with a change to decide
  List<Attempt> plan(List<Attempt> attempts) {
    look(attempts);
    List<Attempt> open = new ArrayList<>();
    for (Attempt attempt : attempts) {
      PrimaryRowReader.First first = attempt.seen.first();
      if (first == null) {
        open.add(attempt);
      } else {
        attempt.outcome = OperationClaims.repeat(Objects.requireNonNull(attempt.operation), first);
      }
    }
    checkIds(open);
    open.removeIf(attempt -> !attempt.goesOn());
    return open.isEmpty() ? List.of() : number(open);
  }

  // ---- the present state

  /// Takes pins from the cache where that suffices, and reads the others.
  private void look(List<Attempt> attempts) {
    if (unfinished.size() > 0) {
      // The cluster is in trouble. A failed read leaves nothing behind; a failed intent must be
      // marked as aborted, and until then it holds up all readers of settled changes.
      read(attempts);
    } else {
      read(attempts.stream().filter(attempt -> !attempt.guess(known)).toList());
    }
  }

  /// Reads each pin with the requests that its proposal needs, all from one change.
  private void read(List<Attempt> attempts) {
    List<Attempt> unread = attempts;
    while (!unread.isEmpty()) {
      List<PrimaryRowReader.Seen> seen = truth.read(unread.stream().map(Attempt::wanted).toList());
      List<Attempt> again = new ArrayList<>();
      for (int i = 0; i < unread.size(); i++) {
        Attempt attempt = unread.get(i);
        attempt.see(seen.get(i));
        known.read(attempt.cid, attempt.seen.stored());
        if (attempt.isRequest()) {
          known.requested(attempt.isNew());
        }
        if (!attempt.hasAll()) {
          again.add(attempt);
        }
      }
      unread = again;
    }
  }

  /// Refuses new requests whose ids exist on other CIDs. Ids are random, so concurrent creations of
  /// the same id need no care.
  private void checkIds(List<Attempt> attempts) {
    List<Attempt> made = new ArrayList<>();
    List<RequestId> ids = new ArrayList<>();
    for (Attempt attempt : attempts) {
      for (RequestId id : attempt.proposal.makes(attempt.seen.stored().pin())) {
        made.add(attempt);
        ids.add(id);
      }
    }
    List<@Nullable PinRequest> others = lists.requests(ids);
    for (int i = 0; i < made.size(); i++) {
      PinRequest other = others.get(i);
      if (other != null && !other.cid().equals(made.get(i).cid)) {
        made.get(i)
            .answer(
                new Outcome.Refused(
                    Problem.of(
                            Problem.Kind.CONFLICT,
                            ErrorCodes.REQUEST_EXISTS,
                            "a request with this id exists for another CID")
                        .with("request", other.id())));
      }
    }
  }

  // ---- the change

  /// Reserves change numbers and applies the rules. Settles the unused numbers.
  private List<Attempt> number(List<Attempt> attempts) {
    long newest = 0;
    for (Attempt attempt : attempts) {
      newest = Math.max(newest, attempt.seen.stored().number());
    }
    ChangeLog.Reserved reserved = log.reserve(attempts.size(), newest + 1);
    Set<Long> unused = new HashSet<>();
    for (int i = 0; i < attempts.size(); i++) {
      unused.add(reserved.first() + i);
    }
    List<Attempt> planned = new ArrayList<>();
    boolean done = false;
    try {
      for (int i = 0; i < attempts.size(); i++) {
        long number = reserved.first() + i;
        if (plan(attempts.get(i), number, reserved.segment())) {
          planned.add(attempts.get(i));
          unused.remove(number);
        }
      }
      done = true;
      return planned;
    } finally {
      if (!done) {
        planned.forEach(attempt -> unused.add(attempt.plan().number()));
      }
      unused.forEach(numbers::settle);
    }
  }

  private boolean plan(Attempt attempt, long number, FeedSegment segment) {
    Instant now = attempt.now;
    Stored stored = attempt.seen.stored();
    // Greater than all change numbers of the pin; the version of an imported pin may be greater
    // still.
    long version = Math.max(number, stored.version() + 1);
    Change change = attempt.proposal.change(stored, attempt::before, now, version);
    if (change.isEmpty()) {
      attempt.answer(change.outcome());
      if (attempt.operation != null && attempt.outcome instanceof Outcome.Done done) {
        attempt.outcome = claims.remember(attempt, done);
      }
      return false;
    }
    Pin after = change.after();
    long leadVersion = 0;
    RequestId lead = after == null ? null : after.lead();
    if (lead != null) {
      PinRequest leading = find(change.put(), lead);
      if (leading == null) {
        leading = attempt.before(lead);
      }
      if (leading == null) {
        // The new leading request was not read, as the command is about another: read it and retry.
        attempt.want(lead);
        return false;
      }
      leadVersion = leading.version();
    }
    long bytes = bytes(change, number, leadVersion);
    if (bytes > BYTES_MAX) {
      attempt.answer(tooLarge(bytes));
      return false;
    }
    List<PinRequest> replaced = new ArrayList<>();
    for (PinRequest request : change.put()) {
      PinRequest before = attempt.before(request.id());
      if (before != null) {
        replaced.add(before);
      }
    }
    ListDelta delta = lists.delta(change.before(), after, replaced, change.put(), change.removed());
    Forgettable gone = after == null ? new Forgettable.Gone(attempt.cid, now) : null;
    attempt.planned =
        new Planned(
            change,
            now,
            number,
            attempt.proposal.version(version),
            segment,
            leadVersion,
            bytes,
            lists
                .placements()
                .extend(
                    formerRequests.extend(
                        lists.writes(delta, gone, number), change, attempt::before, number),
                    change.before(),
                    after,
                    number));
    return true;
  }

  private static @Nullable PinRequest find(List<PinRequest> requests, RequestId id) {
    for (PinRequest request : requests) {
      if (request.id().equals(id)) {
        return request;
      }
    }
    return null;
  }

  /// The encoded size of the pin or of its largest request, whichever is greater.
  private static long bytes(Change change, long number, long leadVersion) {
    Pin after = change.after();
    long bytes = 0;
    if (after != null) {
      Map<String, Object> columns = Columns.of(after, number, leadVersion);
      columns.replace("user_allocations", PlacementNotes.preferred(after.spec()));
      bytes = Columns.size(columns);
    }
    for (PinRequest request : change.put()) {
      bytes = Math.max(bytes, Columns.size(Columns.of(request)));
    }
    return bytes;
  }

  private static Outcome tooLarge(long bytes) {
    return new Outcome.Refused(
        Problem.of(
                Problem.Kind.LIMIT, ErrorCodes.PIN_TOO_LARGE, "the pin would exceed the size limit")
            .with("found", bytes)
            .with("allowed", BYTES_MAX));
  }
}
