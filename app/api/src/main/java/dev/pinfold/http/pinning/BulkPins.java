package dev.pinfold.http.pinning;

import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.LineBatches;
import dev.pinfold.http.LineBatches.Line;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.idempotency.IdempotencyKey;
import dev.pinfold.http.json.JsonValue;
import dev.pinfold.http.json.JsonValue.JsonObject;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.Priority;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Wish;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/// Serves the bulk routes. They read one JSON document per line and respond with one line each, in
/// order, while the client is still sending. An error affects only its own line.
/// A line has taken effect once its response is sent. If the request is interrupted, the complete
/// lines that arrived are still applied.
/// The owner is looked up for each batch, because its permissions may change during a long stream.
final class BulkPins {

  static final String CONTENT_TYPE = "application/x-ndjson";

  private final PinService service;
  private final OwnRequests requests;
  private final PinStatusJson json;
  private final Priority highest;

  /// @param highest the highest priority that may be requested
  BulkPins(PinService service, OwnRequests requests, PinStatusJson json, Priority highest) {
    this.service = service;
    this.requests = requests;
    this.json = json;
    this.highest = highest;
  }

  /// Creates a pin request for each line, which is a `Pin` object.
  void pin(Exchange exchange, Supplier<Owner> owner) {
    IdempotencyKey key = IdempotencyKey.of(exchange);
    change(
        exchange,
        owner,
        new Change<Wish>() {
          @Override
          public Wish read(Owner asking, Line line, BulkAnswers answers) {
            PinObject pin = PinObject.read(answers.parse(line, PinObject.FIELDS), highest);
            Operation operation =
                key == null
                    ? null
                    : key.operation(
                        asking.number(), "POST", "/bulk/pins", pin.canonical(), line.number());
            return new Wish(pin.cid(), pin.spec(), false, operation, null);
          }

          @Override
          public List<Outcome> apply(Owner asking, List<Wish> wishes) {
            return service.want(asking, wishes);
          }

          @Override
          public void answer(BulkAnswers answers, int place, Outcome.Done done) {
            answers.pin(place, requests.made(done));
          }
        });
  }

  /// Removes the requests that the lines name.
  void unpin(Exchange exchange, Supplier<Owner> owner) {
    change(
        exchange,
        owner,
        new Change<PinRequest>() {
          @Override
          public PinRequest read(Owner asking, Line line, BulkAnswers answers) {
            JsonObject named = answers.parse(line, Set.of("requestid"));
            return requests.find(asking, named.required("requestid").asText());
          }

          @Override
          public List<Outcome> apply(Owner asking, List<PinRequest> found) {
            return requests.release(asking, found);
          }

          @Override
          public void answer(BulkAnswers answers, int place, Outcome.Done done) {
            answers.released(place, Objects.requireNonNull(done.request(), "request").id());
          }
        });
  }

  /// Returns the request that each line identifies, or the newest request for its CID.
  void tell(Exchange exchange, Supplier<Owner> owner) {
    run(
        exchange,
        true,
        (batch, answers) -> {
          Owner asking = owner.get();
          for (int i = 0; i < batch.size(); i++) {
            try {
              answers.pin(i, find(asking, answers.parse(batch.get(i), Set.of("requestid", "cid"))));
            } catch (ProblemException e) {
              answers.refuse(i, e.problem());
            }
          }
        });
  }

  private PinRequest find(Owner owner, JsonObject line) {
    JsonValue id = line.optional("requestid");
    JsonValue cid = line.optional("cid");
    if (id != null && cid == null) {
      return requests.find(owner, id.asText());
    }
    if (cid != null && id == null) {
      return requests.newest(owner, PinObject.cid(cid));
    }
    throw Refusals.value(line, id == null ? "neither" : "both", "a requestid or a cid");
  }

  // ---- batches

  /// Processes the lines of a batch.
  private interface BatchWork {
    void run(List<Line> batch, BulkAnswers answers);
  }

  /// A write whose lines are parsed individually and applied in one commit.
  private interface Change<T> {
    T read(Owner owner, Line line, BulkAnswers answers);

    /// Returns one outcome per item, in order.
    List<Outcome> apply(Owner owner, List<T> asked);

    void answer(BulkAnswers answers, int place, Outcome.Done done);
  }

  private <T> void change(Exchange exchange, Supplier<Owner> owner, Change<T> change) {
    run(exchange, false, (batch, answers) -> change(batch, owner.get(), change, answers));
  }

  private static <T> void change(
      List<Line> batch, Owner owner, Change<T> change, BulkAnswers answers) {
    List<T> asked = new ArrayList<>();
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < batch.size(); i++) {
      try {
        asked.add(change.read(owner, batch.get(i), answers));
        places.add(i);
      } catch (ProblemException e) {
        answers.refuse(i, e.problem());
      }
    }
    List<Outcome> outcomes;
    try {
      outcomes = change.apply(owner, asked);
    } catch (ProblemException e) {
      // The owner was suspended meanwhile.
      places.forEach(place -> answers.refuse(place, e.problem()));
      return;
    }
    for (int i = 0; i < outcomes.size(); i++) {
      int place = places.get(i);
      try {
        change.answer(answers, place, outcomes.get(i).orThrow());
      } catch (ProblemException e) {
        answers.refuse(place, e.problem());
      }
    }
  }

  /// @param tells true for a read, whose responses are much larger than its lines
  private List<byte[]> answers(Exchange exchange, boolean tells, BatchWork work, List<Line> batch) {
    BulkAnswers answers = new BulkAnswers(batch, exchange.requestId());
    if (tells) {
      exchange.takeTurn();
    }
    try {
      work.run(batch, answers);
      return answers.documents(json);
    } finally {
      exchange.endTurn();
    }
  }

  private void run(Exchange exchange, boolean tells, BatchWork work) {
    // A short line asks for a request with all its metadata.
    int linesMax = tells ? PinStreams.PINS : LineBatches.LINES_MAX;
    long workBytes = tells ? PinStreams.HELD_BYTES : PinStreams.CHANGING_BYTES;
    try (LineBatches batches = LineBatches.of(exchange.lines(), linesMax, workBytes)) {
      exchange.stream(
          CONTENT_TYPE,
          WhenEmpty.EMPTY_BODY,
          sink -> {
            List<Line> batch = batches.next();
            while (!batch.isEmpty()) {
              answers(exchange, tells, work, batch).forEach(sink::item);
              batch = batches.next();
            }
          });
    }
  }
}
