package dev.pinfold.http.admin.peers;

import dev.pinfold.http.Exchange;
import dev.pinfold.http.admin.support.Members;
import dev.pinfold.http.admin.support.Parameters;
import dev.pinfold.http.admin.support.PinJson;
import dev.pinfold.http.json.Json;
import dev.pinfold.model.Cid;
import dev.pinfold.pins.service.Peers;
import dev.pinfold.pins.service.Scrubs;
import java.util.List;

/// Serves the progress of a peer's scrub, to operators and to the peer's agent.
public final class ScrubResource {

  private static final int DAMAGED_MAX = 1_000;
  private static final int CORRUPT_MAX = 100;
  private static final int CID_CHARS_MAX = 2_048;

  private final Peers peers;

  public ScrubResource(Peers peers) {
    this.peers = peers;
  }

  public void get(Exchange exchange) {
    Parameters.of(exchange);
    String peer = PeersResource.known(exchange, peers);
    print(exchange, peer, peers.scrubs().of(peer));
  }

  public void request(Exchange exchange) {
    Parameters.of(exchange);
    String peer = PeersResource.known(exchange, peers);
    print(exchange, peer, peers.scrubs().request(peer));
  }

  public void report(Exchange exchange) {
    Parameters.of(exchange);
    String peer = PeersResource.known(exchange, peers);
    Members body = Members.body(exchange);
    String cursor = body.text("cursor", "", CID_CHARS_MAX);
    List<String> damaged = cids(body, "damaged_cids", DAMAGED_MAX);
    List<String> corrupt =
        body.has("corrupt_blocks") ? cids(body, "corrupt_blocks", CORRUPT_MAX) : List.of();
    Scrubs.Report report =
        new Scrubs.Report(
            body.bool("running", false),
            cursor.isEmpty() ? null : Cid.parse(cursor).toString(),
            body.number("pins", 0, 0, Long.MAX_VALUE),
            body.number("bytes", 0, 0, Long.MAX_VALUE),
            body.number("repaired", 0, 0, Long.MAX_VALUE),
            damaged);
    peers.scrubs().reportCorruptBlocks(peer, corrupt);
    print(exchange, peer, peers.scrubs().report(peer, report));
  }

  private static List<String> cids(Members body, String field, int max) {
    List<String> cids =
        body.object().required(field).asElements().stream()
            .map(cid -> Cid.parse(Members.bounded(cid, CID_CHARS_MAX)).toString())
            .toList();
    if (cids.size() > max) {
      throw Members.invalid("$." + field, cids.size(), "at most " + max + " CIDs");
    }
    return cids;
  }

  private void print(Exchange exchange, String peer, Scrubs.State state) {
    Scrubs.Report report = state.report();
    List<String> corrupt = peers.scrubs().corruptBlocks(peer);
    List<String> wanted = peers.scrubs().wantedBlocks(peer);
    exchange.json(
        Json.document(
            json ->
                json.beginObject()
                    .bool("requested", state.requested())
                    .bool("running", report.running())
                    .text("started", PinJson.timeOrNull(state.started()))
                    .text("cursor", report.cursor())
                    .text("verified", PinJson.timeOrNull(state.verified()))
                    .text("finished", PinJson.timeOrNull(state.finished()))
                    .number("pins", report.pins())
                    .number("bytes", report.bytes())
                    .number("repaired", report.repaired())
                    .number("damaged", report.damaged().size())
                    .texts("damaged_cids", report.damaged())
                    .texts("corrupt_blocks", corrupt)
                    .texts("wanted_blocks", wanted)
                    .endObject()));
  }
}
