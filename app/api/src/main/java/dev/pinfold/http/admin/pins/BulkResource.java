package dev.pinfold.http.admin.pins;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.LineBatches;
import dev.pinfold.http.LineBatches.Line;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Ndjson;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.admin.support.PinSpecJson;
import dev.pinfold.http.error.Failure;
import dev.pinfold.http.error.FailureException;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.http.idempotency.IdempotencyKey;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Pin;
import dev.pinfold.model.PinRequest;
import dev.pinfold.model.RequestRef;
import dev.pinfold.pins.Operation;
import dev.pinfold.pins.Outcome;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.service.Outages;
import dev.pinfold.pins.service.Owner;
import dev.pinfold.pins.service.Owners;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.PinService;
import dev.pinfold.pins.service.Wish;
import dev.pinfold.pins.service.Withdrawal;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Serves the bulk routes, which read one pin per line and respond with one line each, in order. A
/// rejected line does not affect the others. Clients that send many lines must read while sending.
/// Credentials and the owner are checked for each batch, because they may change during a long
/// stream.
public final class BulkResource {

  private final PinService service;
  private final PinStore store;
  private final Peers peers;
  private final Owners owners;
  private final PinSpecJson wishes;

  public BulkResource(PinService service, PinStore store, Peers peers, Owners owners, Clock clock) {
    this.service = service;
    this.store = store;
    this.peers = peers;
    this.owners = owners;
    this.wishes = new PinSpecJson(clock);
  }

  public void pin(Exchange exchange) {
    run(
        exchange,
        LineBatches.LINES_MAX,
        new Step<Wish>() {
          @Override
          public Wish read(Members line, @Nullable Operation operation) {
            Cid cid = PinSpecJson.cid(line, "cid");
            return new Wish(
                cid, wishes.read(line, "cid", "keyed"), line.bool("keyed", true), operation, null);
          }

          @Override
          public List<Consumer<JsonWriter>> answers(Owner owner, List<Wish> asked) {
            return outcomes(asked.stream().map(Wish::cid).toList(), service.want(owner, asked));
          }
        });
  }

  public void unpin(Exchange exchange) {
    run(
        exchange,
        LineBatches.LINES_MAX,
        new Step<Withdrawal>() {
          @Override
          public Withdrawal read(Members line, @Nullable Operation operation) {
            line.only("cid");
            return new Withdrawal(PinSpecJson.cid(line, "cid"), null, operation, null);
          }

          @Override
          public List<Consumer<JsonWriter>> answers(Owner owner, List<Withdrawal> asked) {
            return outcomes(
                asked.stream().map(Withdrawal::cid).toList(), service.release(owner, asked));
          }
        });
  }

  public void status(Exchange exchange) {
    run(
        exchange,
        PinStreams.PINS,
        new Step<Cid>() {
          @Override
          public Cid read(Members line, @Nullable Operation operation) {
            line.only("cid");
            return PinSpecJson.cid(line, "cid");
          }

          @Override
          public List<Consumer<JsonWriter>> answers(Owner owner, List<Cid> asked) {
            List<@Nullable Pin> pins = store.pins(asked);
            List<Consumer<JsonWriter>> answers = new ArrayList<>();
            for (int i = 0; i < asked.size(); i++) {
              Cid cid = asked.get(i);
              Pin pin = pins.get(i);
              answers.add(json -> status(owner, cid, pin, json));
            }
            return answers;
          }
        });
  }

  /// Parses and executes the lines of one bulk route.
  private interface Step<T> {

    T read(Members line, @Nullable Operation operation);

    /// Returns a writer of the response fields for each item, in order.
    List<Consumer<JsonWriter>> answers(Owner owner, List<T> asked);
  }

  private <T> void run(Exchange exchange, int linesMax, Step<T> step) {
    Parameters.of(exchange);
    String name = exchange.path("owner");
    owners.require(name);
    IdempotencyKey key = IdempotencyKey.of(exchange);

    exchange.stream(
        Ndjson.CONTENT_TYPE,
        WhenEmpty.EMPTY_BODY,
        sink -> {
          try (LineBatches batches =
              LineBatches.of(exchange.lines(), linesMax, PinStreams.CHANGING_BYTES)) {
            for (List<Line> batch = batches.next(); !batch.isEmpty(); batch = batches.next()) {
              exchange.principalNow();
              answer(exchange, owners.require(name), key, step, batch).forEach(sink::item);
            }
          }
        });
  }

  private static <T> List<byte[]> answer(
      Exchange exchange,
      Owner owner,
      @Nullable IdempotencyKey key,
      Step<T> step,
      List<Line> batch) {
    List<T> asked = new ArrayList<>();
    List<@Nullable Failure> refusals = new ArrayList<>();
    for (Line line : batch) {
      try {
        Operation operation =
            key == null
                ? null
                : key.operation(
                    owner.number(),
                    exchange.method(),
                    exchange.rawPath(),
                    line.bytes(),
                    line.number());
        asked.add(step.read(Members.of(Json.parse(line.bytes()).asObject()), operation));
        refusals.add(null);
      } catch (ProblemException | FailureException e) {
        refusals.add(Ndjson.failure(e));
      }
    }
    List<Consumer<JsonWriter>> answers = asked.isEmpty() ? List.of() : step.answers(owner, asked);
    List<byte[]> lines = new ArrayList<>(batch.size());
    int next = 0;
    for (int i = 0; i < batch.size(); i++) {
      Failure refusal = refusals.get(i);
      Consumer<JsonWriter> members =
          refusal == null ? answers.get(next++) : json -> error(refusal, json);
      long number = batch.get(i).number();
      lines.add(
          Json.document(json -> {
            json.beginObject().number("line", number);
            members.accept(json);
            json.endObject();
          }));
    }
    return lines;
  }

  private static List<Consumer<JsonWriter>> outcomes(List<Cid> cids, List<Outcome> outcomes) {
    List<Consumer<JsonWriter>> answers = new ArrayList<>();
    for (int i = 0; i < outcomes.size(); i++) {
      Cid cid = cids.get(i);
      Outcome outcome = outcomes.get(i);
      answers.add(json -> outcome(json.text("cid", cid.toString()), outcome));
    }
    return answers;
  }

  private static void outcome(JsonWriter json, Outcome outcome) {
    try {
      Outcome.Done done = outcome.orThrow();
      PinRequest request = done.request();
      if (request != null) {
        json.text("id", request.id().toString())
            .text("status", request.status().word())
            .number("version", request.version());
      }
      json.bool("repeated", done.repeated());
    } catch (ProblemException e) {
      Problem problem = e.problem();
      error(Failure.of(problem, 400), json);
    }
  }

  private void status(Owner owner, Cid cid, @Nullable Pin pin, JsonWriter json) {
    List<RequestRef> own = pin == null ? List.of() : pin.requests().ofOwner(owner.number());
    json.text("cid", cid.toString());
    if (pin == null || own.isEmpty()) {
      json.text("status", ErrorCodes.NOT_PINNED);
      return;
    }
    RequestRef keyed = pin.requests().keyed(owner.number());
    Outages outages = peers.outages();
    Pin visible = peers.topology().view(pin, own).restrictedTo(own, pin.spec(), pin.created());
    json.text("status", outages.status(visible).word())
        .number("size_bytes", visible.size())
        .text("id", keyed == null ? null : keyed.id().toString());
    PinJson.statuses(visible, outages, json);
  }

  private static void error(Failure failure, JsonWriter json) {
    Ndjson.error(failure, json.beginObject("error")).endObject();
  }
}
