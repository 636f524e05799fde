package dev.pinfold.node.metrics;

import com.sun.management.OperatingSystemMXBean;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/// Collects the processors, memory and disk space that are available to the server. The `process_*`
/// metrics report its use of processors and memory.
///
/// @param data the data directory
public record ResourceMetrics(Path data) implements MultiCollector {

  @Override
  public MetricSnapshots collect() {
    ScrapeBuilder scrape = new ScrapeBuilder();
    scrape.gauge(
        "pinfold_server_cpus",
        "Processors available to the server, within the limit of its container.",
        Runtime.getRuntime().availableProcessors());
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      scrape.gauge(
          "pinfold_server_memory_limit_bytes",
          "Memory of the server's machine, or the limit of its container.",
          system.getTotalMemorySize());
    }
    File directory = data.toFile();
    long size = directory.getTotalSpace();
    // The size is 0 while the directory does not exist, such as before its volume is mounted.
    if (size > 0) {
      scrape.gauge(
          "pinfold_server_disk_size_bytes", "Size of the data directory's file system.", size);
      scrape.gauge(
          "pinfold_server_disk_free_bytes",
          "Disk space available to the server on the data directory's file system.",
          directory.getUsableSpace());
    }
    return scrape.build();
  }
}
