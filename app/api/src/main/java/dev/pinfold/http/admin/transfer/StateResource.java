package dev.pinfold.http.admin.transfer;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.WhenEmpty;
import dev.pinfold.http.admin.support.Ndjson;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.exchange.PinStreams;
import dev.pinfold.pins.move.Serving;
import dev.pinfold.pins.state.StateExport;
import java.time.Clock;

/// Streams the store's complete state, for restoring it elsewhere.
public final class StateResource {

  private final Serving serving;
  private final Clock clock;

  public StateResource(Serving serving, Clock clock) {
    this.serving = serving;
    this.clock = clock;
  }

  public void export(Exchange exchange) {
    Parameters.of(exchange);
    exchange.hold(PinStreams.HELD_BYTES);
    exchange.stream(
        Ndjson.CONTENT_TYPE,
        WhenEmpty.EMPTY_BODY,
        sink -> StateExport.write(serving.now(), clock, sink::item));
  }
}
