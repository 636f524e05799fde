package dev.pinfold.bench.served;

import dev.pinfold.bench.Crew;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.HeapWatch;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.bench.served.harness.RawHttp;
import dev.pinfold.bench.served.harness.ServerProcess;
import dev.pinfold.documents.Database;
import dev.pinfold.documents.DatabaseOptions;
import dev.pinfold.documents.DocumentCursor;
import dev.pinfold.documents.ReadView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;

/// Measures streaming exports of the whole pin set.
final class ExportPart {

  private static final double RATE = 400_000;

  /// What may be left of an export, in MiB of live heap, whatever its size.
  private static final double GROWTH_MEBIBYTES = 16;

  private final Plan plan;
  private final PinSets sets;
  private final Report report;

  ExportPart(Plan plan, PinSets sets, Report report) {
    this.plan = plan;
    this.sets = sets;
    this.report = report;
  }

  void run() throws Exception {
    for (int pins : plan.sizes()) {
      Path set = sets.settled(pins, false);
      try (ServerProcess server = ServerProcess.start(plan, set)) {
        export(server, server.adminPort(), "/v1/export");
        export(server, server.clusterPort(), "/allocations");
      }
      limit(set);
    }
  }

  /// Two threads go through the documents, and make nothing of them.
  private void limit(Path set) throws Exception {
    try (Database database = Database.open(set.resolve("pins"), DatabaseOptions.DEFAULT);
        ReadView view = database.readView()) {
      LongAdder pins = new LongAdder();
      int half = ReadView.SLOTS / 2;
      report.begin();
      long start = System.nanoTime();
      Crew.run(
          2,
          (member, _) -> {
            try (DocumentCursor cursor =
                view.scan("pins", member * half, (member + 1) * half, null)) {
              while (cursor.next()) {
                pins.increment();
              }
            }
          });
      double rate = pins.sum() / ((System.nanoTime() - start) / 1e9);
      report.figure(Part.EXPORT, "upper bound: scan only", pins.sum(), rate, "/s", null, "");
    }
  }

  private void export(ServerProcess server, int port, String path)
      throws IOException, InterruptedException {
    long pins = server.scrape().pins();
    report.note("GET " + path);
    // Once to warm up, if that is soon done.
    if (pins <= 2_000_000) {
      lines(port, path);
    }
    long before = server.liveHeapBytes();
    long peak;
    long start;
    long nanos;
    long lines;
    try (HeapWatch heap = HeapWatch.start(server)) {
      report.begin();
      start = System.nanoTime();
      lines = lines(port, path);
      nanos = System.nanoTime() - start;
      peak = heap.peakBytes();
    }
    long after = server.liveHeapBytes();
    if (lines != pins) {
      throw new IllegalStateException(path + " has " + lines + " of " + pins + " pins");
    }
    report.figure(
        Part.EXPORT, "GET " + path, pins, lines / (nanos / 1e9), "/s", Goal.atLeast(RATE), "");
    report.figure(
        Part.EXPORT,
        "GET " + path + ", growth of the live heap",
        pins,
        HeapWatch.mebibytes(after - before),
        "MiB",
        Goal.atMost(GROWTH_MEBIBYTES),
        String.format(
            Locale.ROOT,
            "before %.0f, peak including garbage %.0f MiB",
            HeapWatch.mebibytes(before),
            HeapWatch.mebibytes(peak)));
  }

  static long lines(int port, String path) throws IOException {
    long[] lines = {0};
    try (RawHttp http = new RawHttp(port)) {
      http.out().write(RawHttp.request("GET", path, "", ""));
      int status =
          http.answer(
              (buffer, offset, length) -> {
                long found = 0;
                for (int i = offset; i < offset + length; i++) {
                  if (buffer[i] == '\n') {
                    found++;
                  }
                }
                lines[0] += found;
              });
      if (status != 200) {
        throw new IllegalStateException(path + " returned status " + status);
      }
    }
    return lines[0];
  }
}
