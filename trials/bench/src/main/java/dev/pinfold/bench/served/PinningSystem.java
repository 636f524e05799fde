package dev.pinfold.bench.served;

import dev.pinfold.bench.served.harness.RawHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A running system that serves the IPFS Cluster API: IPFS Cluster itself, or Pinfold.
interface PinningSystem extends AutoCloseable {

  int clusterPort();

  int pinningPort();

  /// Returns a token for the Pinning Service API, or an empty string if it needs none.
  String pinningToken() throws IOException;

  /// Returns the processes, without the IPFS daemons. Pinfold's server comes first.
  List<ProcessHandle> processes();

  /// Returns the data directory of the first process.
  Path data();

  /// Imports the output of `ipfs-cluster-service state export`, and returns the seconds it took.
  double importState(Path file) throws IOException, InterruptedException;

  /// Stops and starts the process that stores the pins, and returns the seconds until it is ready.
  double restart() throws IOException, InterruptedException;

  /// Returns the system's own command that shows one pin.
  ProcessBuilder showPin(String cid);

  @Override
  void close();

  /// Returns the resident memory of a process in MiB, including mapped files.
  static double residentMiB(ProcessHandle process) throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/status"))) {
      if (line.startsWith("VmRSS:")) {
        return Long.parseLong(line.replaceAll("[^0-9]", "")) / 1024.0;
      }
    }
    throw new IOException("process " + process.pid() + " has exited");
  }

  /// Returns the resident memory of all processes in MiB.
  default double residentMiB() throws IOException {
    double sum = 0;
    for (ProcessHandle process : processes()) {
      sum += residentMiB(process);
    }
    return sum;
  }

  /// Returns the CPU time that all processes have used.
  default double cpuSeconds() {
    return processes().stream()
        .mapToDouble(one -> one.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9)
        .sum();
  }

  /// Waits until pins can be allocated to the given number of peers.
  default void awaitPeers(int count) throws IOException {
    for (String metric : List.of("ping", "freespace")) {
      PinningPart.await(
          100,
          () -> {
            String path = "/monitor/metrics/" + metric;
            String metrics = RawHttp.ask(clusterPort(), "GET", path, "", "").orThrow();
            return metrics.split("\"peer\"", -1).length > count;
          });
    }
  }
}
