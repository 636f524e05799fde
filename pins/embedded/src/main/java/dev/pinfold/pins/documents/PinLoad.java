package dev.pinfold.pins.documents;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Loader;
import dev.pinfold.documents.value.ValueReader;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Submission;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.LoadRules;
import dev.pinfold.pins.rules.PinRules;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Bulk-loads a new store with pins that have one request each, using a [Loader].
///
/// Each command is applied as if its pin did not exist. As in a running store, the last command for
/// a CID wins, but the first one wins among commands that require the request to be absent.
/// Requests and counts are derived from the remaining pins at the end.
///
/// If a command without events supersedes one with events, those events are kept.
///
/// Commands may be applied concurrently. The other methods are not thread-safe.
public final class PinLoad {

  private final Loader loader;
  private final LoadRules rules;
  private final Clock clock;
  private final DocumentPinStore store;
  private final AtomicLong commands = new AtomicLong();
  private final @Nullable String position;

  /// @param pinned whether the peers of a pin are taken to hold it already
  public PinLoad(Loader loader, PinRules rules, Clock clock, boolean pinned) {
    this.loader = loader;
    this.rules = new LoadRules(rules, pinned);
    this.clock = clock;
    this.store = new DocumentPinStore(loader.database(), rules, clock, this::apply);
    String marked = loader.position();
    if (marked == null) {
      this.position = null;
    } else {
      int space = marked.indexOf(' ');
      commands.set(Long.parseLong(marked.substring(0, space)));
      this.position = marked.substring(space + 1);
    }
  }

  /// Takes [Command.Want]s without operations, shows none of them, and makes them durable only with
  /// the next [#mark]. The loader closes it.
  public PinStore store() {
    return store;
  }

  /// The last mark of an earlier try; null if there was none.
  public @Nullable String position() {
    return position;
  }

  /// Makes durable what was applied.
  ///
  /// @param reached where a later try is to go on
  public void mark(String reached) {
    // The margin keeps commands in flight below the numbers that a resumed load uses.
    loader.mark(commands.get() + Integer.MAX_VALUE + " " + reached);
  }

  /// Adds a finished pin, such as one with a known size. It replaces an earlier pin of its CID.
  ///
  /// @throws IllegalArgumentException unless the pin has exactly one request
  public void add(Pin pin) {
    if (pin.requests().size() != 1) {
      throw new IllegalArgumentException("a loaded pin must have one request: " + pin.cid());
    }
    loader.put(
        DocumentPinStore.PINS,
        pin.cid().toString(),
        commands.incrementAndGet(),
        out -> PinDocument.write(pin, "", store.aliases(), out));
  }

  private List<Outcome> apply(List<Submission> submissions) {
    Instant now = Instant.ofEpochMilli(clock.millis());
    long version = loader.database().nextSequence();
    long number = commands.getAndAdd(submissions.size());
    List<Outcome> outcomes = new ArrayList<>(submissions.size());
    for (Submission submission : submissions) {
      outcomes.add(apply(submission, ++number, now, version));
    }
    return outcomes;
  }

  private Outcome apply(Submission submission, long number, Instant now, long version) {
    Change change = rules.apply(submission, now, version);
    Pin pin = change.after();
    if (pin != null) {
      String id = pin.cid().toString();
      long rank = LoadRules.replaces(submission) ? number : -number;
      loader.put(
          DocumentPinStore.PINS, id, rank, out -> PinDocument.write(pin, "", store.aliases(), out));
      if (submission.audited()) {
        loader.put(
            DocumentPinStore.EVENTS,
            id,
            rank,
            out -> EventsDocument.write(change.events(), false, store.aliases(), out));
      }
    }
    return change.outcome();
  }

  /// Writes requests, indexes and counts, and moves the store to its final location.
  ///
  /// @param progress receives the number of records written so far, and may throw to cancel
  /// @return the number of pins
  public long finish(LongConsumer progress) {
    List<CounterDeltas> counts = new ArrayList<>();
    long pins =
        loader.end(
            DocumentPinStore.PINS,
            () -> {
              CounterDeltas counting = new CounterDeltas();
              counts.add(counting);
              return (id, document) -> derive(id, document, counting);
            },
            progress);
    if (loader.end(DocumentPinStore.REQUESTS, () -> (_, _) -> {}, progress) != pins) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.CONFLICT,
              ErrorCodes.REQUEST_EXISTS,
              "two requests were assigned the same id; delete the loaded data and start again"));
    }
    return loader
        .finish(
            transaction -> counts.forEach(counting -> counting.addTo(transaction, store.aliases())),
            progress)
        .getOrDefault(DocumentPinStore.PINS, 0L);
  }

  private void derive(String id, ValueReader document, CounterDeltas counting) {
    Pin pin = PinDocument.decode(Cid.parse(id), document, store.aliases());
    PinRequest request = LoadRules.onlyRequest(pin);
    loader.put(
        DocumentPinStore.REQUESTS,
        RequestKey.of(request.id()),
        0,
        out -> RequestDocument.write(request, out));
    counting.placed(pin, 1);
    counting.usage(null, pin, null);
    counting.request(request.owner(), request.status(), 1);
  }
}
