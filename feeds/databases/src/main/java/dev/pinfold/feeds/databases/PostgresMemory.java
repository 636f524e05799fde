package dev.pinfold.feeds.databases;

import dev.pinfold.base.SizeText;
import dev.pinfold.feeds.Remote;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The memory settings of a PostgreSQL server, in bytes. An ordinary role cannot read the size of
/// the machine's memory, so the settings are compared with `effective_cache_size`.
///
/// @param indexBytes the size of the indexes in a feed's schema, as of their last vacuum
public record PostgresMemory(
    long sharedBuffers,
    long effectiveCacheSize,
    long workMem,
    long maintenanceWorkMem,
    long maxConnections,
    long indexBytes) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final long MIB = 1 << 20;

  private static final String QUERY =
      """
      SELECT unnest(ARRAY[
        pg_size_bytes(current_setting('shared_buffers')),
        pg_size_bytes(current_setting('effective_cache_size')),
        pg_size_bytes(current_setting('work_mem')),
        pg_size_bytes(current_setting('maintenance_work_mem')),
        current_setting('max_connections')::bigint,
        (SELECT coalesce(sum(relpages), 0) * current_setting('block_size')::bigint
          FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'i' AND nspname = ?)])
      """;

  /// A setting that needs attention.
  public record Warning(String found, String advice) {}

  /// Reads the settings that apply to the feed's role, and changes nothing.
  public static PostgresMemory read(Remote remote, String schema) throws IOException {
    try (PostgresLink link = new PostgresLink(remote, schema, TIMEOUT)) {
      List<Long> row = link.read(QUERY, schema).stream().map(Long::valueOf).toList();
      return new PostgresMemory(
          row.get(0), row.get(1), row.get(2), row.get(3), row.get(4), row.get(5));
    }
  }

  public List<Warning> warnings() {
    List<Warning> warnings = new ArrayList<>();
    if (sharedBuffers < Math.min(indexBytes, effectiveCacheSize / 4)) {
      warnings.add(
          new Warning(
              "shared_buffers (%s) is smaller than the feed's indexes (%s)"
                  .formatted(size(sharedBuffers), size(indexBytes)),
              "set shared_buffers to a quarter of the PostgreSQL server's memory"));
    }
    if (effectiveCacheSize < sharedBuffers) {
      warnings.add(
          new Warning(
              "effective_cache_size (%s) is smaller than shared_buffers (%s)"
                  .formatted(size(effectiveCacheSize), size(sharedBuffers)),
              "set effective_cache_size to three quarters of the PostgreSQL server's memory"));
    }
    if (workMem * maxConnections > effectiveCacheSize) {
      warnings.add(
          new Warning(
              "work_mem (%s) for each of %s connections exceeds effective_cache_size (%s)"
                  .formatted(size(workMem), maxConnections, size(effectiveCacheSize)),
              "lower work_mem or max_connections, so that concurrent sorts cannot exhaust the memory"));
    }
    if (maintenanceWorkMem > effectiveCacheSize / 4) {
      warnings.add(
          new Warning(
              "maintenance_work_mem (%s) exceeds a quarter of effective_cache_size (%s)"
                  .formatted(size(maintenanceWorkMem), size(effectiveCacheSize)),
              "lower maintenance_work_mem, because each autovacuum worker can use that much"));
    }
    return warnings;
  }

  /// Lists the four memory settings.
  public String summary() {
    return "shared_buffers %s, effective_cache_size %s, work_mem %s, maintenance_work_mem %s"
        .formatted(
            size(sharedBuffers), size(effectiveCacheSize), size(workMem), size(maintenanceWorkMem));
  }

  private static String size(long bytes) {
    return SizeText.print(bytes < MIB ? bytes : bytes - bytes % MIB);
  }
}
