package dev.pinfold.node.doctor;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ShardsConfig;
import dev.pinfold.node.config.SinkKind;
import dev.pinfold.node.config.value.StoreKind;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Checks the Java version, the open file limit and the memory settings.
final class ProcessCheck {

  private static final int JAVA_NEEDED = 25;
  private static final long FILES_WANTED = 8_192;

  /// The default heap size that the `pinfold` script sets for a server.
  private static final long HEAP_DEFAULT = 512L << 20;

  /// The number of large tables times the write buffers that each may have.
  private static final int WRITE_BUFFERS = 2 * 4;

  /// An allowance for compiled code, class metadata, thread stacks and the garbage collector.
  private static final long JVM_BYTES = 256L << 20;

  /// Each feed to one of these sinks runs its own DuckDB.
  private static final Set<SinkKind> DUCKDB_SINKS =
      Set.of(SinkKind.PARQUET, SinkKind.BIGQUERY, SinkKind.SNOWFLAKE);

  private ProcessCheck() {}

  static List<Finding> examine(NodeConfig config) {
    List<Finding> findings = new ArrayList<>();
    findings.add(java(Runtime.version()));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      findings.add(files(unix.getMaxFileDescriptorCount()));
    }
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      findings.add(memory(config, heap(), system.getTotalMemorySize()));
    }
    return findings;
  }

  /// Returns the heap size that a server would get. This process shares the operator's JVM options
  /// with the server, but not the default of the `pinfold` script.
  private static long heap() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(
                option ->
                    option.startsWith("-Xmx")
                        || option.contains("MaxRAM")
                        || option.contains("MaxHeapSize"))
        ? Runtime.getRuntime().maxMemory()
        : HEAP_DEFAULT;
  }

  static Finding java(Runtime.Version version) {
    return version.feature() >= JAVA_NEEDED
        ? Finding.ok("Java", version.toString())
        : Finding.failed("Java", version.toString(), "use Java " + JAVA_NEEDED + " or newer");
  }

  static Finding files(long limit) {
    return limit >= FILES_WANTED
        ? Finding.ok("open files", "the limit is " + limit)
        : Finding.warning(
            "open files",
            "the limit is " + limit,
            "raise the limit to at least "
                + FILES_WANTED
                + " with `ulimit -n` or systemd's LimitNOFILE=");
  }

  static Finding memory(NodeConfig config, long heap, long total) {
    long database =
        config.memory().blockCacheBytes() + WRITE_BUFFERS * config.memory().writeBufferBytes();
    Map<String, Long> parts = new LinkedHashMap<>();
    parts.put("heap", heap);
    parts.put("JVM", JVM_BYTES);
    parts.put("pins", config.store() == StoreKind.CQL ? 0 : database);
    ShardsConfig shards = config.shards();
    if (shards != null) {
      parts.put("the first two shard replicas", 2 * shards.copyMemory());
    } else if (config.mongodb().enabled()) {
      parts.put("documents", database);
    }
    long duckDbFeeds =
        config.feeds().all().stream().filter(feed -> DUCKDB_SINKS.contains(feed.to())).count();
    parts.put("DuckDB", duckDbFeeds * Math.clamp(heap, 128L << 20, 2L << 30));
    long needed = parts.values().stream().mapToLong(Long::longValue).sum();
    String found =
        "may use up to %d MiB of %d MiB: %s"
            .formatted(
                needed >> 20,
                total >> 20,
                parts.entrySet().stream()
                    .filter(part -> part.getValue() > 0)
                    .map(part -> part.getKey() + " " + (part.getValue() >> 20))
                    .collect(Collectors.joining(", ")));
    return needed <= total
        ? Finding.ok("memory", found)
        : Finding.warning(
            "memory", found, "lower memory.block-cache, memory.write-buffer, or the heap (-Xmx)");
  }
}
