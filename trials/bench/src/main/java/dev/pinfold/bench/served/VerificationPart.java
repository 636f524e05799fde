package dev.pinfold.bench.served;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.bench.served.harness.SimulatedPeers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Measures the server's processor time when every peer verifies its pins, with equal pinsets on
/// 20 and on 200 peers. One server has both, so that compiled code and heartbeats are the same.
final class VerificationPart {

  private static final JsonMapper JSON = new JsonMapper();
  private static final int FEW = 20;
  private static final int MANY = 200;
  private static final int ROUNDS = 3;

  /// The operating system counts processor time in steps of 10 ms, and a digest takes far less.
  private static final int DIGEST_REPEATS = 5;

  private final Plan plan;
  private final PinSets sets;
  private final Report report;
  private final int pins;

  VerificationPart(Plan plan, PinSets sets, Report report) {
    this.plan = plan;
    this.sets = sets;
    this.report = report;
    this.pins = plan.sizes().getFirst();
  }

  void run() throws Exception {
    try (ServerProcess server = ServerProcess.start(plan, load());
        SimulatedPeers _ = SimulatedPeers.idle(server, ids(FEW));
        SimulatedPeers _ = SimulatedPeers.idle(server, ids(MANY))) {
      List<InTurn.Way> listings = List.of(() -> listAll(server, FEW), () -> listAll(server, MANY));
      InTurn.warmUp(plan.quick() ? 1 : ROUNDS, listings);
      List<Double> millis = report.medians(ROUNDS, listings);
      figure("all placements, " + FEW + " peers", millis.getFirst(), "ms");
      figure("all placements, " + MANY + " peers", millis.getLast(), "ms");
      report.figure(
          Part.VERIFICATION,
          MANY + " peers relative to " + FEW,
          pins,
          millis.getLast() / millis.getFirst(),
          "x",
          Report.Goal.atMost(2),
          "processor time of the server");
      List<InTurn.Way> digests = List.of(() -> digests(server, FEW), () -> digests(server, MANY));
      InTurn.warmUp(1, digests);
      millis = report.medians(ROUNDS, digests);
      figure("digests only, " + FEW + " peers", millis.getFirst(), "ms");
      figure("digests only, " + MANY + " peers", millis.getLast(), "ms");
    }
  }

  private void figure(String work, double value, String unit) {
    report.figure(Part.VERIFICATION, work, pins, value, unit, null, "");
  }

  private static List<String> ids(int peers) {
    return IntStream.range(0, peers).mapToObj(peer -> "peer-" + peer + "-of-" + peers).toList();
  }

  private Path load() throws IOException, InterruptedException {
    Path data = sets.empty("verification");
    List<String> few = ids(FEW);
    List<String> many = ids(MANY);
    ServerProcess.run(
        plan,
        LongStream.range(0, 2L * pins).mapToObj(number -> line(number, number < pins ? few : many)),
        "load",
        "-",
        "--pinned",
        "--data",
        data.toString());
    return data;
  }

  /// Returns the import line of a pin on two of the given peers.
  static byte[] line(long number, List<String> ids) {
    String line = new String(new PinLines(false).line(number), US_ASCII);
    long next = number;
    for (int peer : PinLines.peers(number)) {
      line = line.replace(PinLines.PEERS.get(peer), ids.get((int) (next++ % ids.size())));
    }
    return line.getBytes(US_ASCII);
  }

  /// Lists the placements of all peers, and returns the server's processor time in milliseconds.
  private double listAll(ServerProcess server, int peers) throws IOException {
    long start = server.processorNanos();
    long listed = 0;
    try (RawHttp http = new RawHttp(server.adminPort())) {
      for (String peer : ids(peers)) {
        String after = "";
        while (after != null) {
          String path = "/v1/peers/" + peer + "/placements?max=1000" + after;
          List<String> lines = http.ask("GET", path, "", "").orThrow().lines().toList();
          listed += lines.size() - 1;
          String next = JSON.readTree(lines.getLast()).path("next").textValue();
          after = next == null ? null : "&after=" + next;
        }
      }
    }
    if (listed != 2L * pins) {
      throw new IllegalStateException(listed + " placements were listed for " + pins + " pins");
    }
    return (server.processorNanos() - start) / 1e6;
  }

  /// Reads the digests of all peers, and returns the server's processor time in milliseconds.
  private static double digests(ServerProcess server, int peers) throws IOException {
    long start = server.processorNanos();
    try (RawHttp http = new RawHttp(server.adminPort())) {
      for (int i = 0; i < DIGEST_REPEATS; i++) {
        for (String peer : ids(peers)) {
          http.ask("GET", "/v1/peers/" + peer + "/digests", "", "").orThrow();
        }
      }
    }
    return (server.processorNanos() - start) / 1e6 / DIGEST_REPEATS;
  }
}
