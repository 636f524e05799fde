package dev.pinfold.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.ToDoubleFunction;

/// Alternates between several variants for a number of rounds and returns each variant's median.
/// The comparison stays valid when the machine's speed drifts.
public final class InTurn {

  private static final int ROUNDS_MIN = 3;

  /// How far the rounds next to a median may be apart, as a share of it.
  private static final double SPREAD_MAX = 0.2;

  /// One way.
  public interface Way {
    /// Does it once.
    ///
    /// @return its figure, such as how many a second
    double run() throws Exception;
  }

  private InTurn() {}

  /// Runs each way some times, for no figure.
  public static void warmUp(int rounds, List<? extends Way> ways) throws Exception {
    figures(rounds, ways);
  }

  /// Runs the ways until the compilers rest, but no more than some times.
  public static void warmUpWhileCold(int roundsMax, List<? extends Way> ways) throws Exception {
    boolean cold = true;
    for (int round = 0; cold && round < roundsMax; round++) {
      Conditions conditions = new Conditions();
      warmUp(1, ways);
      cold = conditions.wasCold();
    }
  }

  /// Runs each way once in each round, and says on standard error what makes the medians doubtful.
  ///
  /// @return the medians, in the order of the ways
  public static List<Double> medians(int rounds, List<? extends Way> ways) throws Exception {
    return medians(
        rounds, ways, doubt -> System.err.println("  ... applies to the next results: " + doubt));
  }

  static List<Double> medians(int rounds, List<? extends Way> ways, Consumer<String> warnings)
      throws Exception {
    Conditions conditions = new Conditions();
    double[][] figures = figures(rounds, ways);
    conditions.doubts().forEach(warnings);
    List<Double> medians = new ArrayList<>();
    for (double[] each : figures) {
      Arrays.sort(each);
      medians.add(each[rounds / 2]);
      if (!isSettled(each)) {
        warnings.accept(
            String.format(
                Locale.ROOT,
                "FEW ROUNDS: %d rounds of variant %d range from %s to %s",
                rounds,
                medians.size(),
                Report.print(each[0]),
                Report.print(each[rounds - 1])));
      }
    }
    return medians;
  }

  /// Returns the median of one value of the given rounds.
  public static <T> double median(List<T> rounds, ToDoubleFunction<T> value) {
    double[] sorted = rounds.stream().mapToDouble(value).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  /// Returns whether there are enough rounds, and those next to the median are close to it.
  public static boolean isSettled(double[] sorted) {
    int middle = sorted.length / 2;
    return sorted.length >= ROUNDS_MIN
        && sorted[middle + 1] - sorted[middle - 1] <= SPREAD_MAX * sorted[middle];
  }

  private static double[][] figures(int rounds, List<? extends Way> ways) throws Exception {
    double[][] figures = new double[ways.size()][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int i = 0; i < ways.size(); i++) {
        figures[i][round] = ways.get(i).run();
      }
    }
    return figures;
  }
}
