package dev.pinfold.bench.cql;

import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.PinLines;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.cql.Plan.Part;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.cql.pins.load.LoadOptions;
import dev.pinfold.model.Cid;
import dev.pinfold.model.PinDigests;
import dev.pinfold.model.RequestId;
import dev.pinfold.pins.Allocator;
import dev.pinfold.pins.BulkLoad;
import dev.pinfold.pins.Command;
import dev.pinfold.pins.PinImage;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.rules.Change;
import dev.pinfold.pins.rules.PinRules;
import dev.pinfold.pins.rules.RetryPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// Measures the cost of every peer verifying its pins, with the same pinset on 20 and on 200 peers.
final class VerificationPart {

  private static final String KEYSPACE = "verification";
  private static final int BATCH = 1_000;

  private final Plan plan;
  private final BenchRing ring;
  private final Report report;
  private final Costs costs;
  private final int pins;

  VerificationPart(Plan plan, BenchRing ring, Report report) {
    this.plan = plan;
    this.ring = ring;
    this.report = report;
    this.costs = new Costs(ring);
    this.pins = plan.quick() ? 30_000 : 300_000;
  }

  /// Each pin is on two peers of each group, so that one keyspace serves both measurements.
  void run() throws Exception {
    List<String> few = IntStream.range(0, 20).mapToObj(peer -> "few-" + peer).toList();
    List<String> many = IntStream.range(0, 200).mapToObj(peer -> "many-" + peer).toList();
    load(few, many);
    try (CqlPinStore store =
        BenchRing.store(costs.counting(ring.open(KEYSPACE)), Clock.systemUTC(), "bench")) {
      ring.flush();
      listAll(store, few);
      List<Costs.Totals> totals = List.of(new Costs.Totals(), new Costs.Totals());
      List<Double> seconds =
          report.medians(
              plan.rounds(),
              List.<InTurn.Way>of(
                  () -> costs.measure(totals.getFirst(), () -> listAll(store, few)),
                  () -> costs.measure(totals.getLast(), () -> listAll(store, many))));
      figure("all placements, 20 peers", seconds.getFirst(), totals.getFirst().per(plan.rounds()));
      figure("all placements, 200 peers", seconds.getLast(), totals.getLast().per(plan.rounds()));
      report.figure(
          Part.VERIFICATION,
          "200 peers relative to 20",
          pins,
          totals.getLast().processorMillis() / totals.getFirst().processorMillis(),
          "x",
          Report.Goal.atMost(2),
          "processor time of the server and the database");
      Costs.Totals digests = new Costs.Totals();
      double time = costs.measure(digests, () -> many.forEach(store::digests));
      figure("digests only, 200 peers", time, digests.per(1));
    }
  }

  private void figure(String work, double seconds, String note) {
    report.figure(Part.VERIFICATION, work, pins, seconds, "s", null, note);
  }

  private void load(List<String> few, List<String> many) throws IOException {
    report.note("loading " + pins + " pins");
    PinRules rules = new PinRules(RetryPolicy.DEFAULT);
    LoadOptions options = new LoadOptions(Files.createTempDirectory("pinfold-load"), "bench", null);
    try (CqlPinStore store =
            CqlPinStore.openToLoad(ring.open(KEYSPACE), rules, Clock.systemUTC(), "load", options);
        BulkLoad load = Objects.requireNonNull(store.bulkLoad())) {
      for (int number = 0; number < pins; number++) {
        Command.Want want = want(number, few, many);
        Change change = rules.apply(null, want, _ -> null, Instant.now(), load.version());
        load.add(new PinImage(want.cid(), change.after(), change.put(), List.of(), load.version()));
      }
      while (load.step()) {
        report.progress("loaded", load.status().pins(), pins);
      }
    }
  }

  private static Command.Want want(int number, List<String> few, List<String> many) {
    var pin = new PinLines(true).imported(number);
    List<String> peers =
        List.of(
            few.get(number % few.size()),
            few.get((number + 1) % few.size()),
            many.get(number % many.size()),
            many.get((number + 1) % many.size()));
    return new Command.Want(
        pin.cid(),
        RequestId.of(System.currentTimeMillis(), 1, number),
        true,
        pin.spec().toBuilder().replication(peers.size(), peers.size()).build(),
        pin.created(),
        Allocator.fixed(peers, peers),
        null);
  }

  private void listAll(PinStore store, List<String> peers) {
    long listed = 0;
    for (String peer : peers) {
      Cid after = null;
      do {
        PinStore.PinPage page = store.placed(peer, PinDigests.allBuckets(), after, BATCH);
        listed += page.pins().size();
        String next = page.next();
        after = next == null ? null : Cid.parse(next);
      } while (after != null);
    }
    if (listed != 2L * pins) {
      throw new IllegalStateException(listed + " placements were listed for " + pins + " pins");
    }
  }
}
