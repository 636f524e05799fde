package dev.pinfold.bench.cql;

import dev.pinfold.bench.InTurn;
import dev.pinfold.bench.Report;
import dev.pinfold.bench.cql.Plan.Part;
import dev.pinfold.cql.pins.CqlPinStore;
import dev.pinfold.pins.PinStore;
import dev.pinfold.pins.Registry;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;

/// Measures the rate and the cost of pins from their request to `pinned`.
final class ScaleOutPart {

  private final Plan plan;
  private final BenchRing ring;
  private final Report report;
  private final Costs costs;
  private final int pins;

  ScaleOutPart(Plan plan, BenchRing ring, Report report) {
    this.plan = plan;
    this.ring = ring;
    this.report = report;
    this.costs = new Costs(ring);
    this.pins = plan.quick() ? 240 : 3_000;
  }

  /// One variant, with the costs of its rounds.
  private final class Variant implements InTurn.Way {
    private final PinningLoad load;
    private Costs.Totals totals = new Costs.Totals();

    Variant(List<? extends PinStore> stores, Registry registry) {
      this.load = new PinningLoad(stores, registry);
    }

    @Override
    public double run() throws Exception {
      return pins / costs.measure(totals, () -> load.run(pins));
    }

    void print(Part part, String name, double rate) {
      String note = "per pin: " + totals.per((double) pins * plan.rounds());
      report.figure(part, name, pins, rate, "/s", null, note);
    }
  }

  private List<Double> measure(List<Variant> variants) throws Exception {
    InTurn.warmUp(plan.quick() ? 1 : 2, variants);
    variants.forEach(variant -> variant.totals = new Costs.Totals());
    return report.medians(plan.rounds(), variants);
  }

  private CqlPinStore open(String keyspace) {
    return BenchRing.store(costs.counting(ring.open(keyspace)), Clock.systemUTC(), "bench");
  }

  /// Compares 1, 2 and 4 servers. The servers of all variants stay open, each variant in its own
  /// keyspace, so that the rounds can alternate.
  void run() throws Exception {
    List<Integer> sizes = List.of(1, 2, 4);
    List<AutoCloseable> opened = new ArrayList<>();
    try {
      List<Variant> variants = new ArrayList<>();
      for (int servers : sizes) {

        List<CqlPinStore> stores = new ArrayList<>();
        while (stores.size() < servers) {
          stores.add(open("scale_" + servers));
          opened.add(stores.getLast());
        }
        variants.add(new Variant(stores, stores.getFirst().registry()));
      }
      List<Double> rates = measure(variants);
      for (int i = 0; i < sizes.size(); i++) {
        String name = "servers: " + sizes.get(i) + ", nodes: " + plan.nodes();
        Costs.Totals totals = variants.get(i).totals;
        variants.get(i).print(Part.SCALE_OUT, name, rates.get(i));
        report.figure(
            Part.SCALE_OUT,
            "busiest node relative to the mean",
            pins,
            totals.nodeSpread(),
            "x",
            null,
            totals.hottestPartition());
      }
    } finally {
      for (AutoCloseable one : opened) {
        one.close();
      }
    }
  }
}
