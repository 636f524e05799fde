package dev.pinfold.bench.served;

import dev.pinfold.base.Disk;
import dev.pinfold.bench.Crew;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.PinsPostgresPeer;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.Report.Goal;
import dev.pinfold.bench.served.harness.Importing;
import dev.pinfold.bench.served.harness.PinSets;
import dev.pinfold.bench.served.harness.Plan;
import dev.pinfold.bench.served.harness.Plan.Part;
import dev.pinfold.pins.service.PinService.Imported;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// Measures an import or load of an IPFS Cluster export, and the same pins in PostgreSQL.
final class ImportPart {

  private static final double TIMES_POSTGRES = 4;
  private static final double SMALL_TO_LARGE = 1.3;
  private static final int BATCH = 256;
  private static final int CLIENTS = 4;

  private final Plan plan;
  private final Part part;
  private final PinSets sets;
  private final Report report;

  ImportPart(Plan plan, Part part, PinSets sets, Report report) {
    this.plan = plan;
    this.part = part;
    this.sets = sets;
    this.report = report;
  }

  void run() throws Exception {
    Map<Integer, Double> peerRates = new HashMap<>();
    double smallest = 0;
    for (int pins : plan.sizes()) {
      double rate = part == Part.LOAD ? loaded(pins) : imported(pins);
      if (smallest == 0) {
        smallest = rate;
      } else {
        report.figure(
            part,
            "rate of the small set / rate of this one",
            pins,
            smallest / rate,
            "times",
            Goal.atMost(SMALL_TO_LARGE),
            "");
      }
      int peerPins = Math.min(pins, plan.peerPins());
      if (peerPins > 0) {
        if (!peerRates.containsKey(peerPins)) {
          peerRates.put(peerPins, peer(peerPins));
        }
        report.figure(
            part,
            "rate / rate of PostgreSQL",
            pins,
            rate / Objects.requireNonNull(peerRates.get(peerPins)),
            "times",
            Goal.atLeast(TIMES_POSTGRES),
            CLIENTS + " clients, transactions of " + BATCH);
      }
    }
  }

  private double imported(int pins) throws Exception {
    Importing importing = sets.make(pins, plan.plain());
    report.begin();
    report.figure(
        part,
        "IPFS Cluster export lines",
        pins,
        importing.rate(),
        "/s",
        null,
        String.format(
            Locale.ROOT,
            "the last tenth %,.0f; server %.0f us of CPU per pin%s",
            importing.lastRate(),
            importing.processorMicros(),
            importing.doubts().stream().map(doubt -> "; " + doubt).collect(Collectors.joining())));
    return importing.rate();
  }

  private double loaded(int pins) throws Exception {
    Path data = sets.empty("load");
    report.begin();
    long start = System.nanoTime();
    String[] options = plan.loaded() ? new String[] {"--pinned"} : new String[0];
    sets.load(data, new PinLines(plan.plain()), pins, options);
    double rate = pins / ((System.nanoTime() - start) / 1e9);
    report.figure(
        part, "IPFS Cluster export lines", pins, rate, "/s", null, "whole process run time");
    report.figure(
        part, "disk per pin", pins, (double) PinSets.bytes(data) / pins, "bytes", null, "");
    Disk.deleteTree(data);
    return rate;
  }

  private double peer(int pins) throws Exception {
    report.note(String.format(Locale.ROOT, "PostgreSQL imports %,d pins", pins));
    try (PinsPostgresPeer peer = new PinsPostgresPeer()) {
      load(peer, 1L << 40, PinSets.WARM_UP);
      report.begin();
      double rate = load(peer, 0, pins);
      report.figure(part, "PostgreSQL, the same pins", pins, rate, "/s", null, "");
      return rate;
    }
  }

  private double load(PinsPostgresPeer peer, long from, int pins) throws Exception {
    PinLines lines = new PinLines(plan.plain());
    AtomicLong next = new AtomicLong();
    long start = System.nanoTime();
    Crew.run(
        CLIENTS,
        (_, crew) -> {
          try (PinsPostgresPeer.Client client = peer.new Client()) {
            long first;
            while (!crew.hasFailed() && (first = next.getAndAdd(BATCH)) < pins) {
              List<Imported> some = new ArrayList<>(BATCH);
              for (long n = first; n < Math.min(pins, first + BATCH); n++) {
                some.add(lines.imported(from + n));
              }
              client.put(some);
              report.progress("PostgreSQL", first, pins);
            }
          }
        });
    return pins / ((System.nanoTime() - start) / 1e9);
  }
}
