package dev.pinfold.bench;

import java.util.ArrayList;
import java.util.List;

/// Runs two or more variants of an operation with [InTurn], and prints their medians and ratios.
final class Measured {

  /// One way; returns how many operations it did in about the given time.
  interface Way {
    long run(long nanos) throws Exception;
  }

  private record Named(String name, Way way, long nanos) implements InTurn.Way {

    @Override
    public double run() throws Exception {
      long start = System.nanoTime();
      long done = way.run(nanos);
      return done * 1e9 / (System.nanoTime() - start);
    }
  }

  private static final int WARM_UP_ROUNDS_MAX = 10;

  private final Report report;
  private final String part;
  private final String work;
  private final long roundNanos;
  private final int rounds;
  private final List<Named> ways = new ArrayList<>();

  Measured(Report report, String part, String work, double roundSeconds, int rounds) {
    this.report = report;
    this.part = part;
    this.work = work;
    this.roundNanos = (long) (roundSeconds * 1e9);
    this.rounds = rounds;
  }

  Measured way(String name, Way way) {
    ways.add(new Named(name, way, roundNanos));
    return this;
  }

  /// Measures the variants, and prints the ratio of the first to each of the others.
  ///
  /// @param goals the target ratios for the variants after the first, in order; 0 for none
  void run(double... goals) throws Exception {
    InTurn.warmUpWhileCold(WARM_UP_ROUNDS_MAX, ways);
    List<Double> rates = report.medians(rounds, ways);
    double own = rates.getFirst();
    for (int i = 1; i < ways.size(); i++) {
      double goal = i - 1 < goals.length ? goals[i - 1] : 0;
      report.figure(
          () -> part,
          work + " / " + ways.get(i).name(),
          0,
          own / rates.get(i),
          "times",
          goal == 0 ? null : Report.Goal.atLeast(goal),
          Report.print(own) + "/s against " + Report.print(rates.get(i)) + "/s");
    }
  }
}
