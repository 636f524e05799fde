package dev.pinfold.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Monitors the machine during a measurement and flags conditions that make the result unreliable.
///
/// JIT compiler time and CPU steal time are available only on Linux.
public final class Conditions {

  /// The share of all processors that others, or Java's compilers, may take.
  private static final double SHARE_MAX = 0.1;

  /// The clocks of processes are too coarse for a shorter time.
  private static final long NANOS_MIN = 500_000_000;

  private static final String COLD = "COLD: JIT compilers";
  private static final long TICK_NANOS = 10_000_000;
  private static final Path PROC = Path.of("/proc");

  private final long startNanos = System.nanoTime();
  private final Map<Long, Long> others = new HashMap<>();
  private final Map<Long, Long> compilers = new HashMap<>();
  private final long stolen = stolenNanos();

  /// Begins to watch.
  public Conditions() {
    Set<Long> own =
        ProcessHandle.current().descendants().map(ProcessHandle::pid).collect(Collectors.toSet());
    for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
      ProcessHandle.Info info = process.info();
      if (own.contains(process.pid()) || process.equals(ProcessHandle.current())) {
        compilers.put(process.pid(), compilerNanos(process.pid()));
      } else if (isOther(info)) {
        others.put(process.pid(), info.totalCpuDuration().orElse(Duration.ZERO).toNanos());
      }
    }
  }

  /// The kernel's threads have no command. PostgreSQL leaves whoever starts it.
  private static boolean isOther(ProcessHandle.Info process) {
    return process.command().filter(command -> !command.endsWith("/postgres")).isPresent();
  }

  /// The doubts about the time since it began; none if all was quiet and warm.
  public List<String> doubts() {
    Conditions now = new Conditions();
    long nanos = now.startNanos - startNanos;
    if (nanos < NANOS_MIN) {
      return List.of();
    }
    double all = (double) nanos * Runtime.getRuntime().availableProcessors();
    List<String> doubts = new ArrayList<>();
    doubt(doubts, "BUSY: other processes", othersShare(now));
    doubt(doubts, COLD, growth(compilers, now.compilers) / all);
    return doubts;
  }

  /// Returns the share of the machine that other processes and the host have used so far.
  public double othersShare() {
    return othersShare(new Conditions());
  }

  private double othersShare(Conditions now) {
    return (double) (growth(others, now.others) + now.stolen - stolen)
        / (now.startNanos - startNanos)
        / Runtime.getRuntime().availableProcessors();
  }

  /// Whether the compilers were at work since it began.
  boolean wasCold() {
    return doubts().stream().anyMatch(doubt -> doubt.startsWith(COLD));
  }

  private static void doubt(List<String> doubts, String who, double share) {
    if (share > SHARE_MAX) {
      doubts.add(String.format(Locale.ROOT, "%s used %.0f%% of the CPU", who, 100 * share));
    }
  }

  private static long growth(Map<Long, Long> before, Map<Long, Long> after) {
    return after.entrySet().stream()
        .mapToLong(each -> Math.max(0, each.getValue() - before.getOrDefault(each.getKey(), 0L)))
        .sum();
  }

  private static long compilerNanos(long pid) {
    long ticks = 0;
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(PROC.resolve(pid + "/task"))) {
      for (Path thread : threads) {
        ticks += compilerTicks(thread);
      }
    } catch (IOException _) {
      // The process has ended, or this is not Linux.
      return 0;
    }
    return ticks * TICK_NANOS;
  }

  private static long compilerTicks(Path thread) {
    String stat;
    try {
      stat = Files.readString(thread.resolve("stat"));
    } catch (IOException _) {
      // The thread has ended.
      return 0;
    }
    String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return stat.contains("CompilerThre")
        ? Long.parseLong(fields[11]) + Long.parseLong(fields[12])
        : 0;
  }

  /// The time that the host of a virtual machine has given to others.
  private static long stolenNanos() {
    if (!Files.exists(PROC.resolve("stat"))) {
      return 0;
    }
    try {
      String all = Files.readAllLines(PROC.resolve("stat")).getFirst();
      return Long.parseLong(all.split(" +", -1)[8]) * TICK_NANOS;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
