package dev.pinfold.http.admin.transfer;

import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Audit;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.json.Json;
import dev.pinfold.http.json.JsonWriter;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.move.Move;
import dev.pinfold.pins.move.MoveState;
import dev.pinfold.pins.move.MoveStatus;
import dev.pinfold.pins.move.Mover;
import dev.pinfold.pins.service.AuditEvent;
import java.util.function.Consumer;

/// Serves the routes that migrate all pins from the active store to another one.
public final class MoveResource {

  private static final int NAME_CHARS_MAX = 32;
  private static final int RATE_MAX = 1_000_000_000;

  private final Mover mover;
  private final Audit audit;

  public MoveResource(Mover mover, Audit audit) {
    this.mover = mover;
    this.audit = audit;
  }

  public void status(Exchange exchange) {
    Parameters.of(exchange);
    MoveStatus status = mover.status();
    if (status == null) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.NOT_FOUND, ErrorCodes.NO_MOVE, "no store migration has been started")
              .with("serving", mover.serving().name()));
    }
    answer(exchange, 200, status);
  }

  public void begin(Exchange exchange) {
    Members body = Members.body(exchange).only("to", "rate", "dry_run");
    String to = body.required("to", NAME_CHARS_MAX);
    int rate = (int) body.number("rate", 0, 0, RATE_MAX);
    if (body.bool("dry_run", false)) {
      String from = mover.serving().name();
      long pins = mover.check(to);
      exchange.json(
          Json.document(
              json ->
                  json.beginObject()
                      .text("from", from)
                      .text("to", to)
                      .number("pins", pins)
                      .bool("possible", true)
                      .endObject()));
    } else {
      MoveStatus begun = mover.begin(to, rate);
      note(exchange, "begin, to " + to);
      answer(exchange, 201, begun);
    }
  }

  /// Sets the rate limit of the migration.
  public void limit(Exchange exchange) {
    Members body = Members.body(exchange).only("rate");
    body.object().required("rate");
    int rate = (int) body.number("rate", 0, 0, RATE_MAX);
    tell(exchange, "rate " + rate, move -> move.limit(rate));
  }

  public void pause(Exchange exchange) {
    tell(exchange, "pause", Move::pause);
  }

  public void resume(Exchange exchange) {
    tell(exchange, "resume", Move::proceed);
  }

  public void switchOver(Exchange exchange) {
    tell(exchange, "switch", Move::switchOver);
  }

  public void back(Exchange exchange) {
    tell(exchange, "back", Move::back);
  }

  public void finalise(Exchange exchange) {
    tell(exchange, "finalise", Move::finalise);
  }

  public void abort(Exchange exchange) {
    tell(exchange, "abort", Move::abort);
  }

  private void tell(Exchange exchange, String step, Consumer<Move> command) {
    MoveStatus status = mover.tell(command);
    note(exchange, step);
    answer(exchange, 200, status);
  }

  private void note(Exchange exchange, String step) {
    audit.note(exchange, AuditEvent.Kind.STORE_MOVED, null, step);
  }

  private static void answer(Exchange exchange, int code, MoveStatus status) {
    exchange.answer(code, "application/json", Json.document(json -> print(status, json)));
  }

  private static void print(MoveStatus status, JsonWriter json) {
    MoveState state = status.state();
    Problem failure = status.failure();
    json.beginObject()
        .text("from", state.from())
        .text("to", state.to())
        .text("phase", state.phase().word())
        .text("serving", state.serving())
        .bool("paused", state.paused())
        .number("rate", state.rate())
        .text("started", Rfc3339.format(state.started()))
        .number("pins", status.pins())
        .number("copied", state.copied())
        .number("compared", state.compared())
        .number("differing", state.differing())
        .number("per_second", Math.round(status.perSecond()))
        .bool("current", status.atEnd());
    if (failure == null) {
      json.text("failure", null);
    } else {
      json.text("failure", failure.code() + ": " + failure.message());
    }
    json.endObject();
  }
}
