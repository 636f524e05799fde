package dev.pinfold.runner;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Properties;

/// The wall and CPU time of each class in its latest run, which determine the next schedule.
final class Durations {
  private static final String CPU = " cpu";

  private final Path file;
  private final Properties seconds;

  /// @param estimates the times of the classes that `file` does not list yet
  Durations(Path file, Path estimates) throws IOException {
    this.file = file;
    this.seconds = load(file, load(estimates, new Properties()));
  }

  private static Properties load(Path file, Properties defaults) throws IOException {
    Properties loaded = new Properties(defaults);
    if (Files.exists(file)) {
      try (InputStream in = Files.newInputStream(file)) {
        loaded.load(in);
      }
    }
    return loaded;
  }

  /// Returns the recorded time, or a guess from the number of test methods.
  long expectedSeconds(Job job) {
    String recorded = seconds.getProperty(job.toString());
    if (recorded != null) {
      return Long.parseLong(recorded);
    }
    return job.suite() == Suite.QUICK ? job.methods() / 2 : 30 + job.methods() * 5;
  }

  boolean hasCpuTime(Job job) {
    return seconds.getProperty(job + CPU) != null;
  }

  /// Returns the recorded CPU time, or the expected wall time if the class has not run.
  long expectedCpuSeconds(Job job) {
    String recorded = seconds.getProperty(job + CPU);
    return recorded == null ? expectedSeconds(job) : Long.parseLong(recorded);
  }

  /// Stores the times immediately, so that an interrupted run also improves the next order.
  void record(Job job, Duration wall, Duration cpu) throws IOException {
    seconds.setProperty(job.toString(), Long.toString(wall.toSeconds()));
    seconds.setProperty(job + CPU, Long.toString(cpu.toSeconds()));
    Path next = Path.of(file + "." + ProcessHandle.current().pid());
    try (OutputStream out = Files.newOutputStream(next)) {
      seconds.store(out, null);
    }
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
