package dev.pinfold.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.stream.Stream;

/// Measures the CPU time of this process and its descendants.
final class CpuTime {
  private static final int MILLIS_PER_TICK = 10;

  private CpuTime() {}

  /// Returns the time used so far. Descendants that have exited count only on Linux.
  static Duration used() {
    ProcessHandle self = ProcessHandle.current();
    return Stream.concat(Stream.of(self), self.descendants())
        .map(CpuTime::usedBy)
        .reduce(Duration.ZERO, Duration::plus);
  }

  private static Duration usedBy(ProcessHandle process) {
    try {
      String stat = Files.readString(Path.of("/proc/" + process.pid() + "/stat"));
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      // These are utime, stime, cutime and cstime in proc_pid_stat(5).
      return Duration.ofMillis(
          Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum() * MILLIS_PER_TICK);
    } catch (IOException _) {
      // This is not Linux, or the process has just exited.
      return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }
  }
}
