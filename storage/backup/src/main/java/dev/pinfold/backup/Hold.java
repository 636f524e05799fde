package dev.pinfold.backup;

import dev.pinfold.base.PeriodicTask;
import dev.pinfold.base.ProblemException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// A marker in the archive that blocks pruning. It protects a running restore, and the chunks of a
/// base backup that is not recorded yet. A thread renews it until it is closed, so it expires only
/// if its process stops or cannot write to the archive.
///
/// Safe for use by many threads.
final class Hold implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(Hold.class.getName());
  private static final String FOLDER = "holds";
  private static final long LENGTH = Duration.ofMinutes(15).toMillis();

  private final Archive archive;
  private final InstantSource clock;
  private final long id = new SecureRandom().nextLong();
  private final List<String> names = new ArrayList<>();
  private final PeriodicTask renewal;
  private long renewed;

  Hold(Archive archive, InstantSource clock) {
    this(archive, clock, Duration.ofMinutes(1));
  }

  /// Creates a hold that checks at an interval whether it needs a renewal.
  Hold(Archive archive, InstantSource clock, Duration interval) {
    this.archive = archive;
    this.clock = clock;
    this.renewal = PeriodicTask.every("backup-hold", interval, this::keep).on(Thread.ofVirtual());
    keep();
    renewal.startAfter(interval);
  }

  /// Renews the hold if a third of its lifetime has passed. If the target is read-only or full, the
  /// caller continues without a hold, and objects pruned in the meantime are reported as missing.
  private synchronized void keep() {
    long now = clock.millis();
    if (!renewal.isStopped() && Math.abs(now - renewed) > LENGTH / 3) {
      renewed = now;
      String name = Names.of(FOLDER, now + LENGTH, id);
      try {
        archive.put(name, new byte[0]);
        names.add(name);
      } catch (ProblemException e) {
        LOG.log(
            System.Logger.Level.WARNING,
            "cannot protect the backup from concurrent pruning: " + e.problem().message());
      }
    }
  }

  /// Returns the names of all holds, partitioned by whether they are active. A hold that expires
  /// implausibly late came from a wrong clock and counts as inactive.
  static Map<Boolean, List<String>> all(Archive archive, InstantSource clock) {
    return archive.list(FOLDER).keySet().stream()
        .filter(name -> Names.numbers(name, 2).isPresent())
        .collect(
            Collectors.partitioningBy(
                name -> {
                  long left = Names.numbers(name, 2).orElseThrow()[0] - clock.millis();
                  return left > 0 && left < Duration.ofDays(1).toMillis();
                }));
  }

  @Override
  public synchronized void close() {
    renewal.stop();
    boolean interrupted = Thread.interrupted();
    try {
      archive.delete(names);
    } catch (ProblemException e) {
      LOG.log(
          System.Logger.Level.INFO,
          "cannot delete a pruning hold, which will expire instead: " + e.problem().message());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
