package dev.pinfold.node.doctor;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.pinfold.node.config.MemoryConfig;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;

/// Checks the Java version, the open file limit and the memory settings.
final class ProcessCheck {

  private static final int JAVA_NEEDED = 25;
  private static final long FILES_WANTED = 8_192;

  /// The default heap size that the `pinfold` script sets for a server.
  private static final long HEAP_DEFAULT = 512L << 20;

  /// The number of large tables times the write buffers that each may have.
  private static final int WRITE_BUFFERS = 2 * 4;

  private ProcessCheck() {}

  static List<Finding> examine(MemoryConfig memory) {
    List<Finding> findings = new ArrayList<>();
    findings.add(java(Runtime.version()));
    if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
      findings.add(files(unix.getMaxFileDescriptorCount()));
    }
    if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
      findings.add(memory(memory, heap(), system.getTotalMemorySize()));
    }
    return findings;
  }

  /// Returns the heap size that a server would get. This process shares the operator's JVM options
  /// with the server, but not the default of the `pinfold` script.
  private static long heap() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .anyMatch(option -> option.startsWith("-Xmx") || option.contains("MaxRAM"))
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

  static Finding memory(MemoryConfig memory, long heap, long total) {
    long needed = heap + memory.blockCacheBytes() + WRITE_BUFFERS * memory.writeBufferBytes();
    String found =
        "may use up to %d MiB of %d MiB, including %d MiB of heap"
            .formatted(needed >> 20, total >> 20, heap >> 20);
    return needed <= total
        ? Finding.ok("memory", found)
        : Finding.warning(
            "memory", found, "lower memory.block-cache, memory.write-buffer, or the heap (-Xmx)");
  }
}
