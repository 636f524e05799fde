package dev.pinfold.bench.tiers;

import dev.pinfold.model.Tier;
import dev.pinfold.pins.RecentReads;
import dev.pinfold.pins.TierPolicy;
import dev.pinfold.systems.Zipf;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Compares the tier policy with the best fixed choice over a year of Zipf-distributed reads. The
/// optional arguments are the exponent and the reads per day.
public final class TiersBenchmark {

  private static final int PINS = 1_000_000;
  private static final int STEPS_PER_DAY = 4;
  private static final int STEPS = 365 * STEPS_PER_DAY;
  private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

  /// Coprime to the number of pins. It keeps the order of the pins from following their popularity.
  private static final long STRIDE = 618_033;

  private TiersBenchmark() {}

  public static void main(String[] arguments) {
    double exponent = arguments.length > 0 ? Double.parseDouble(arguments[0]) : 1;
    int perStep = (arguments.length > 1 ? Integer.parseInt(arguments[1]) : 300_000) / STEPS_PER_DAY;
    SplittableRandom random = new SplittableRandom(1);
    long[] sizes = new long[PINS];
    Arrays.setAll(sizes, _ -> (long) ((1 << 20) * Math.exp(random.nextGaussian())));
    long bytes = Arrays.stream(sizes).sum();
    RecentReads[] reads = new RecentReads[PINS];
    Arrays.fill(reads, RecentReads.NONE);
    List<HotTier> tiers =
        Stream.of(10, 14, 30, 90)
            .map(days -> new TierPolicy(Tier.HOT, Duration.ZERO, Duration.ofDays(days)))
            .map(policy -> new HotTier(policy, sizes, reads, bytes / 5, START))
            .toList();
    long best =
        bestFixed(
            simulate(new Zipf(PINS, exponent), perStep, random, reads, tiers), sizes, bytes / 5);
    double total = (double) perStep * STEPS;
    System.out.printf(
        Locale.ROOT,
        "%d pins, %d GiB, %.0f reads, exponent %.2f; the best fixed choice serves %.3f%n",
        PINS,
        bytes >> 30,
        total,
        exponent,
        (double) best / total);
    for (HotTier tier : tiers) {
      System.out.printf(
          Locale.ROOT,
          "cold-after %dd: serves %.3f, %.3f of the best; %d GiB up, %d GiB down; %d promotions, %d demoted early%n",
          tier.policy.coldAfter().toDays(),
          (double) tier.served / total,
          (double) tier.served / (double) best,
          tier.bytesUp >> 30,
          tier.bytesDown >> 30,
          tier.promotions,
          tier.earlyDemotions);
    }
  }

  /// Returns the number of reads of each pin.
  private static long[] simulate(
      Zipf zipf, int perStep, SplittableRandom random, RecentReads[] reads, List<HotTier> tiers) {
    long[] totals = new long[PINS];
    int[] counts = new int[PINS];
    for (int step = 1; step <= STEPS; step++) {
      Instant now = START.plus(Duration.ofDays(step).dividedBy(STEPS_PER_DAY));
      IntStream.Builder touched = IntStream.builder();
      for (int i = 0; i < perStep; i++) {
        int pin = (int) ((zipf.next(random) + 1) * STRIDE % PINS);
        if (counts[pin]++ == 0) {
          touched.add(pin);
        }
      }
      for (int pin : touched.build().toArray()) {
        reads[pin] = reads[pin].plus(counts[pin], now);
        for (HotTier tier : tiers) {
          tier.read(pin, counts[pin], now);
        }
        totals[pin] += counts[pin];
        counts[pin] = 0;
      }
      tiers.forEach(tier -> tier.finishStep(now));
    }
    return totals;
  }

  /// Returns the reads of the pins with the most reads per byte, chosen with hindsight.
  private static long bestFixed(long[] reads, long[] sizes, long capacity) {
    long room = capacity;
    long served = 0;
    Comparator<Integer> densest =
        Comparator.comparingDouble(pin -> (double) -reads[pin] / (double) sizes[pin]);
    for (int pin : IntStream.range(0, PINS).boxed().sorted(densest).toList()) {
      if (sizes[pin] <= room) {
        room -= sizes[pin];
        served += reads[pin];
      }
    }
    return served;
  }
}
