package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.systems.GrowingInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;

/// Reports, for each dimension of input, the worst slowdown when the input grows tenfold. A linear
/// implementation has 10 or less, and a quadratic one 100.
final class GrowthPart {

  private static final double SLOWDOWN_MAX = 20;

  /// Shorter times count as this long, because they are mostly noise.
  private static final double MILLIS_MIN = 1;

  private GrowthPart() {}

  static void run(Plan plan, Path data, Report report) throws IOException, InterruptedException {
    try (ServerProcess server = ServerProcess.start(plan, data)) {
      RawHttp.ask(
              server.adminPort(),
              "POST",
              "/v1/owners",
              "",
              "{\"name\":\"" + GrowingInput.OWNER + "\"}")
          .orThrow();
      String token = server.token(GrowingInput.OWNER);
      for (GrowingInput input : GrowingInput.ALL) {
        int port =
            switch (input.api()) {
              case ADMIN -> server.adminPort();
              case PINNING -> server.pinningPort();
              case CLUSTER -> server.clusterPort();
            };
        double worst = 0;
        String note = "";
        double larger = 0;
        // The largest size runs first, and so warms up the compiler.
        for (int size = input.sizeMax(); size >= Math.max(1, input.sizeMax() / 1_000); size /= 10) {
          byte[] request =
              input.request(size, input.api() == GrowingInput.Api.PINNING ? token : "");
          double millis = fastest(port, request, plan.quick() ? 2 : 5);
          if (larger / millis > worst) {
            worst = larger / millis;
            note =
                String.format(
                    Locale.ROOT, "%.1f ms at %,d, %.1f ms at ten times that", millis, size, larger);
          }
          larger = millis;
        }
        report.figure(
            Part.GROWTH, input.toString(), 0, worst, "times", Goal.atMost(SLOWDOWN_MAX), note);
      }
    }
    Disk.deleteTree(data);
  }

  private static double fastest(int port, byte[] request, int runs) throws IOException {
    double fastest = Double.MAX_VALUE;
    for (int run = 0; run < runs; run++) {
      long start = System.nanoTime();
      GrowingInput.Response response = GrowingInput.send(port, request);
      fastest = Math.min(fastest, (System.nanoTime() - start) / 1e6);
      if (response.status() == 0 || response.tail().contains("internal error")) {
        throw new IllegalStateException("the request failed: " + response);
      }
    }
    return Math.max(MILLIS_MIN, fastest);
  }
}
