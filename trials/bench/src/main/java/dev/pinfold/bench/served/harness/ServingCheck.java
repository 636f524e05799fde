package dev.pinfold.bench.served.harness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.Plan.Part;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/// Uses a server on loaded pins as clients and agents do, and checks each response.
public record ServingCheck(Plan plan, Part part, Report report, ServerProcess server, int pins) {

  private static final JsonMapper JSON = new JsonMapper();
  private static final int READS = 101;
  private static final int PAGE = 200;
  private static final int BATCH = 32;
  private static final int ROUNDS_MAX = 20;
  private static final int UNAVAILABLE = 503;
  private static final String LIST = "/pins?limit=10&status=queued,pinning,pinned&";

  public void run() throws IOException, InterruptedException {
    require(
        server.scrape().pins() == pins, "the server counts " + server.scrape().pins() + " pins");
    read("one pin", server.clusterPort(), "", n -> "/allocations/" + PinLines.cid(n));
    String token = server.token(PinSets.OWNER);
    // Four pins share a second, so the ten before the next second include this one.
    read(
        "list, before a time",
        server.pinningPort(),
        token,
        n -> LIST + "before=" + PinLines.created(n).plusSeconds(1));
    if (!plan.plain()) {
      read(
          "list, by name",
          server.pinningPort(),
          token,
          n -> LIST + "name=" + URLEncoder.encode(PinLines.name(n), StandardCharsets.UTF_8));
    }
    try (SimulatedPeers _ = SimulatedPeers.idle(server)) {
      asAgents("placements listed to 3 agents", this::placements);
      asAgents("placements pinned by 3 agents", this::work);
    }
  }

  /// Sends requests whose responses must contain a random pin.
  private void read(String what, int port, String token, LongFunction<String> path)
      throws IOException {
    SplittableRandom random = new SplittableRandom(what.hashCode());
    double[] millis = new double[READS];
    for (int i = 0; i < READS; i++) {
      long number = random.nextLong(pins);
      long start = System.nanoTime();
      String body = RawHttp.ask(port, "GET", path.apply(number), token, "").orThrow();
      millis[i] = (System.nanoTime() - start) / 1e6;
      require(body.contains(PinLines.cid(number)), path.apply(number) + " returned " + body);
    }
    Arrays.sort(millis);
    report.figure(part, what + ", median", pins, millis[READS / 2], "ms", null, "a new server");
  }

  private interface Agent {
    /// Works until the deadline, and returns the number of placements.
    long run(RawHttp http, String path, long deadline) throws IOException;
  }

  private void asAgents(String what, Agent agent) throws IOException, InterruptedException {
    AtomicLong done = new AtomicLong();
    long start = System.nanoTime();
    long deadline = start + 2 * plan.phase().toNanos();
    Crew.run(
        PinLines.PEERS.size(),
        (peer, _) -> {
          try (RawHttp http = new RawHttp(server.adminPort())) {
            long count = agent.run(http, "/v1/peers/" + PinLines.PEERS.get(peer), deadline);
            require(count > 0, "no " + what);
            done.addAndGet(count);
          }
        });
    double rate = done.get() / ((System.nanoTime() - start) / 1e9);
    report.figure(part, what, pins, rate, "/s", null, done + " in all");
  }

  private long placements(RawHttp http, String path, long deadline) throws IOException {
    long count = 0;
    String after = "";
    do {
      List<String> lines =
          http.ask("GET", path + "/placements?max=" + PAGE + after, "", "")
              .orThrow()
              .lines()
              .toList();
      count += lines.size() - 1;
      String next = JSON.readTree(lines.getLast()).path("next").textValue();
      after = next == null ? null : "&after=" + next;
    } while (after != null && System.nanoTime() < deadline);
    return count;
  }

  /// Fetches and acknowledges work. A load with `--pinned` leaves none, so the agent first reports
  /// pins as missing.
  private long work(RawHttp http, String path, long deadline) throws IOException {
    long count = 0;
    for (int round = 0;
        System.nanoTime() < deadline || (count == 0 && round < ROUNDS_MAX);
        round++) {
      if (plan.loaded()) {
        StringBuilder missing = new StringBuilder();
        for (JsonNode placement : lines(http, "GET", path + "/placements?max=" + BATCH, "")) {
          if (placement.has("cid")) {
            missing.append("{\"cid\":%s,\"held\":false}\n".formatted(placement.get("cid")));
          }
        }
        lines(http, "POST", path + "/drift", missing.toString());
      }
      StringBuilder acks = new StringBuilder();
      for (JsonNode item : lines(http, "GET", path + "/work?wait_ms=1000&max=" + BATCH, "")) {
        acks.append(
            "{\"cid\":%s,\"epoch\":%s,\"state\":\"pinned\"}\n"
                .formatted(item.get("cid"), item.get("epoch")));
      }
      for (JsonNode result : lines(http, "POST", path + "/acks", acks.toString())) {
        count += result.path("result").asText().equals("accepted") ? 1 : 0;
      }
    }
    return count;
  }

  /// Returns the lines of a response, or none if an agent would retry the request.
  private List<JsonNode> lines(RawHttp http, String method, String path, String body)
      throws IOException {
    List<JsonNode> lines = new ArrayList<>();
    if (method.equals("POST") && body.isEmpty()) {
      return lines;
    }
    RawHttp.Answer answer = http.ask(method, path, "", body);
    if (answer.status() == UNAVAILABLE) {
      report.note("retrying after " + answer.body());
      return lines;
    }
    for (String line : answer.orThrow().lines().toList()) {
      lines.add(JSON.readTree(line));
    }
    return lines;
  }

  private static void require(boolean condition, String failure) {
    if (!condition) {
      throw new IllegalStateException(failure);
    }
  }
}
