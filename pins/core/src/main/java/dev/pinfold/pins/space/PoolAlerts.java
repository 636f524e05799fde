package dev.pinfold.pins.space;

import dev.pinfold.pins.hosts.PoolReport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Derives the alerts on a peer's ZFS pool. They have the names and thresholds of the default
/// alerts on a server's own pool.
public final class PoolAlerts {

  private static final int FRAGMENTED_PERCENT = 70;
  private static final Duration SCRUB_OVERDUE = Duration.ofDays(35);

  private PoolAlerts() {}

  /// Returns the messages of the firing alerts by name, the most severe first.
  public static Map<String, String> of(PoolReport pool) {
    Map<String, String> alerts = new LinkedHashMap<>();
    switch (pool.health()) {
      case ONLINE -> {}
      case DEGRADED -> alerts.put("pool_degraded", pool.detail() + "; the peer gets no new pins");
      case FAULTED -> alerts.put("pool_suspended", pool.detail() + "; the peer counts as down");
      case UNKNOWN -> alerts.put("unmeasured", pool.detail() + "; the peer gets no new pins");
    }
    if (pool.dataErrors() > 0) {
      alerts.put(
          "files_damaged",
          "the ZFS pool has uncorrectable errors; if they remain after two runs of \"zpool scrub\", export and import the pool to clear its cache");
    }
    if (pool.readErrors() > 0 || pool.writeErrors() > 0 || pool.checksumErrors() > 0) {
      alerts.put(
          "pool_errors",
          "the ZFS pool has %d read, %d write and %d checksum errors; replace the device, or run \"zpool clear\""
              .formatted(pool.readErrors(), pool.writeErrors(), pool.checksumErrors()));
    }
    if (pool.scrubAgeSeconds() >= SCRUB_OVERDUE.toSeconds()) {
      alerts.put(
          "scrub_overdue",
          "the ZFS pool has not been scrubbed for %d days; run \"zpool scrub\""
              .formatted(Duration.ofSeconds(pool.scrubAgeSeconds()).toDays()));
    }
    if (pool.fragmentationPercent() >= FRAGMENTED_PERCENT) {
      alerts.put(
          "fragmented",
          "the ZFS pool's free space is "
              + pool.fragmentationPercent()
              + "% fragmented; add capacity");
    }
    return alerts;
  }
}
