package dev.pinfold.http.admin;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.model.Rfc3339;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.Scrubs;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Serves the progress of a peer's scrub, to operators and to the peer's agent.
final class ScrubResource {

  private static final int DAMAGED_MAX = 1_000;
  private static final int CID_CHARS_MAX = 2_048;

  private final Peers peers;

  ScrubResource(Peers peers) {
    this.peers = peers;
  }

  void get(Exchange exchange) {
    Parameters.of(exchange);
    print(exchange, peers.scrubs().of(PeersResource.known(exchange, peers)));
  }

  void request(Exchange exchange) {
    Parameters.of(exchange);
    print(exchange, peers.scrubs().request(PeersResource.known(exchange, peers)));
  }

  void report(Exchange exchange) {
    Parameters.of(exchange);
    String peer = PeersResource.known(exchange, peers);
    Members body = Members.body(exchange);
    String cursor = body.text("cursor", "", CID_CHARS_MAX);
    List<String> damaged =
        body.object().required("damaged_cids").asElements().stream()
            .map(cid -> Cid.parse(Members.bounded(cid, CID_CHARS_MAX)).toString())
            .toList();
    if (damaged.size() > DAMAGED_MAX) {
      throw Members.invalid("$.damaged_cids", damaged.size(), "at most " + DAMAGED_MAX + " CIDs");
    }
    Scrubs.Report report =
        new Scrubs.Report(
            body.bool("running", false),
            cursor.isEmpty() ? null : Cid.parse(cursor).toString(),
            body.number("pins", 0, 0, Long.MAX_VALUE),
            body.number("bytes", 0, 0, Long.MAX_VALUE),
            body.number("repaired", 0, 0, Long.MAX_VALUE),
            damaged);
    print(exchange, peers.scrubs().report(peer, report));
  }

  private static void print(Exchange exchange, Scrubs.State state) {
    Scrubs.Report report = state.report();
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .bool("requested", state.requested())
                    .bool("running", report.running())
                    .text("started", text(state.started()))
                    .text("cursor", report.cursor())
                    .text("verified", text(state.verified()))
                    .text("finished", text(state.finished()))
                    .number("pins", report.pins())
                    .number("bytes", report.bytes())
                    .number("repaired", report.repaired())
                    .number("damaged", report.damaged().size())
                    .texts("damaged_cids", report.damaged())
                    .endObject()));
  }

  static @Nullable String text(@Nullable Instant time) {
    return time == null ? null : Rfc3339.format(time);
  }
}
