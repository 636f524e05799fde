package dev.pinfold.systems;

import java.util.Arrays;
import java.util.random.RandomGenerator;

/// Samples a Zipf distribution: rank k has a probability proportional to k^-exponent.
public final class Zipf {

  private final double[] upTo;

  public Zipf(int count, double exponent) {
    this.upTo = new double[count];
    double sum = 0;
    for (int i = 0; i < count; i++) {
      sum += Math.pow(i + 1.0, -exponent);
      upTo[i] = sum;
    }
    for (int i = 0; i < count; i++) {
      upTo[i] /= sum;
    }
  }

  public int next(RandomGenerator random) {
    int at = Arrays.binarySearch(upTo, random.nextDouble());
    return Math.min(at < 0 ? -at - 1 : at, upTo.length - 1);
  }
}
