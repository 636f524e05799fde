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

/// The fingerprint of this member's database at the moment that all compare.
///
/// Safe for use by many threads.
final class Comparison {

  /// @param fingerprint empty if there is none
  record Result(long moment, String fingerprint) {}

  private volatile Result result = new Result(0, "");
  private @Nullable Thread reading;

  Result result() {
    return result;
  }

  /// Begins to read, in a thread of its own. One that has not ended is given up.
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
      // The replica keeps the failure of a read, which takes the member out.
      result = new Result(moment, "");
    }
  }

  /// Whether a majority of the voters has one fingerprint, and this member another.
  boolean isOutvoted(Stream<Report> others, int voters) {
    Result own = result;
    return !own.fingerprint().isEmpty()
        && fingerprints(others, own.moment()).entrySet().stream()
            .anyMatch(
                same -> same.getValue() * 2 > voters && !same.getKey().equals(own.fingerprint()));
  }

  /// How many members have each fingerprint of a moment.
  static Map<String, Long> fingerprints(Stream<Report> reports, long moment) {
    return reports
        .flatMap(report -> Stream.ofNullable(report.progress()))
        .filter(progress -> progress.compared() == moment && !progress.fingerprint().isEmpty())
        .collect(Collectors.groupingBy(Report.Progress::fingerprint, Collectors.counting()));
  }

  /// Returns when the database is not read any more.
  synchronized void stop() {
    if (reading != null) {
      reading.interrupt();
      Threads.join(reading);
    }
  }
}
