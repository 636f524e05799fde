package dev.pinfold.backup;

import dev.pinfold.base.ProblemException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// A mark in an archive under which nothing is pruned: for a restore, and for a base whose chunks
/// no list names yet. It ends by itself unless it is kept.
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
  private long renewed;

  Hold(Archive archive, InstantSource clock) {
    this.archive = archive;
    this.clock = clock;
    keep();
  }

  /// Renews it if a third of its time is over. Who may only read, or finds the target full, goes on
  /// without: what is pruned meanwhile is then told as missing.
  synchronized void keep() {
    long now = clock.millis();
    if (Math.abs(now - renewed) > LENGTH / 3) {
      renewed = now;
      String name = Names.of(FOLDER, now + LENGTH, id);
      try {
        archive.put(name, new byte[0]);
        names.add(name);
      } catch (ProblemException e) {
        LOG.log(
            System.Logger.Level.WARNING,
            "nothing keeps the backup from being pruned meanwhile: " + e.problem().message());
      }
    }
  }

  /// The names of all holds, by whether they are in force. One that ends later than any can is of a
  /// clock that was wrong.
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
    boolean interrupted = Thread.interrupted();
    try {
      archive.delete(names);
    } catch (ProblemException e) {
      LOG.log(
          System.Logger.Level.INFO, "a hold is left to end by itself: " + e.problem().message());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
