package dev.pinfold.replication;

import dev.pinfold.base.ProblemException;
import dev.pinfold.base.Threads;
import dev.pinfold.documents.storage.Fingerprint;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes the fingerprint of this member's database at the log entry where all members compare.
///
/// Safe for use by many threads.
final class Comparison {

  /// @param fingerprint the fingerprint, or empty if none is available
  record Result(long moment, String fingerprint) {}

  private volatile Result result = new Result(0, "");
  private @Nullable Thread reading;

  Result result() {
    return result;
  }

  /// Starts computing a fingerprint in a new thread. Cancels any computation in progress.
  synchronized void begin(long moment, Supplier<Fingerprint> fingerprint) {
    stop();
    reading =
        Thread.ofPlatform()
            .daemon()
            .name("member-comparison")
            .start(() -> read(moment, fingerprint));
  }

  private void read(long moment, Supplier<Fingerprint> fingerprint) {
    try {
      result = new Result(moment, fingerprint.get().sha256());
    } catch (CancellationException | ProblemException _) {
      // The replica records a read failure, which takes the member out of the group.
      result = new Result(moment, "");
    }
  }

  /// Returns whether a majority of voters agree on a fingerprint that differs from this member's.
  boolean isOutvoted(Stream<Report> others, int voters) {
    Result own = result;
    return !own.fingerprint().isEmpty()
        && fingerprints(others, own.moment()).entrySet().stream()
            .anyMatch(
                same -> same.getValue() * 2 > voters && !same.getKey().equals(own.fingerprint()));
  }

  /// Counts the members per fingerprint in one comparison.
  static Map<String, Long> fingerprints(Stream<Report> reports, long moment) {
    return reports
        .flatMap(report -> Stream.ofNullable(report.progress()))
        .filter(progress -> progress.compared() == moment && !progress.fingerprint().isEmpty())
        .collect(Collectors.groupingBy(Report.Progress::fingerprint, Collectors.counting()));
  }

  /// Cancels the computation and waits until it no longer reads the database.
  synchronized void stop() {
    if (reading != null) {
      reading.interrupt();
      Threads.join(reading);
    }
  }
}
