package dev.pinfold.bench.served.harness;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Reports imported pins as pinned, as agents do in their first verification, by paging through
/// each peer's placements.
///
/// About a hundred pins stay queued, regardless of the total, to provide a rare status.
public final class Settling {

  private static final JsonMapper JSON = new JsonMapper();
  private static final int PAGE = 1_000;
  private static final int PEERS_PER_PIN = 2;
  static final int RARE = 100;

  private final int adminPort;
  private final long pins;
  private final long limit;
  private final Report report;
  private final AtomicLong settledPlacements = new AtomicLong();

  private Settling(int adminPort, long pins, long limit, Report report) {
    this.adminPort = adminPort;
    this.pins = pins;
    this.limit = limit;
    this.report = report;
  }

  /// Settles the whole store, which has about `pins` pins.
  static void all(ServerProcess server, long pins, Report report)
      throws IOException, InterruptedException {
    new Settling(server.adminPort(), pins, Long.MAX_VALUE, report).run();
  }

  /// Settles the placements of `pins` pins, and at most one more page per peer.
  public static void first(ServerProcess server, long pins, Report report)
      throws IOException, InterruptedException {
    new Settling(server.adminPort(), pins, pins, report).run();
  }

  private void run() throws IOException, InterruptedException {
    Crew.run(PinLines.PEERS.size(), (peer, crew) -> work(PinLines.PEERS.get(peer), crew));
  }

  private long settledPins() {
    return settledPlacements.get() / PEERS_PER_PIN;
  }

  private void work(String peer, Crew crew) throws IOException {
    String path = "/v1/peers/" + peer;
    try (RawHttp http = new RawHttp(adminPort)) {
      String after = "";
      while (after != null && settledPins() < limit && !crew.hasFailed()) {
        List<String> lines =
            http.ask("GET", path + "/placements?max=" + PAGE + after, "", "")
                .orThrow()
                .lines()
                .toList();
        String held = held(lines.subList(0, lines.size() - 1));
        if (!held.isEmpty()) {
          http.ask("POST", path + "/drift", "", held).orThrow();
        }
        settledPlacements.addAndGet(lines.size() - 1);
        report.progress("reported as pinned", Math.min(pins, settledPins()), pins);
        String next = JSON.readTree(lines.getLast()).path("next").textValue();
        after = next == null ? null : "&after=" + next;
      }
    }
  }

  private String held(List<String> placements) throws IOException {
    StringBuilder body = new StringBuilder();
    for (String placement : placements) {
      String cid = JSON.readTree(placement).path("cid").asText();
      if (cid.hashCode() % Math.max(2, pins / RARE) != 0) {
        body.append("{\"cid\":\"").append(cid).append("\",\"held\":true}\n");
      }
    }
    return body.toString();
  }
}
