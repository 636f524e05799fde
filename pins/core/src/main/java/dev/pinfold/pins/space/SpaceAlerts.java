package dev.pinfold.pins.space;

import dev.pinfold.pins.hosts.PeerSpace;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Derives the alerts on disk space.
public final class SpaceAlerts {
  private static final String NEARLY_FULL = "peer_nearly_full";
  private static final String FULL = "peer_full";
  private static final String GARBAGE = "peer_garbage";
  private static final String UNWRITABLE = "disk_unwritable";
  private static final String FILLING = "fleet_filling";

  public static final List<String> NAMES = List.of(NEARLY_FULL, FULL, GARBAGE, UNWRITABLE, FILLING);

  private static final int NEARLY_FULL_PERCENT = 85;
  private static final int FULL_PERCENT = 95;
  private static final int GARBAGE_PERCENT = 10;
  private static final Duration NOTICE = Duration.ofDays(14);

  /// A firing alert.
  ///
  /// @param peer empty for an alert on the whole fleet
  public record Firing(String name, String peer, String message) {}

  private SpaceAlerts() {}

  static List<Firing> ofPeer(String peer, PeerSpace space, CollectionScheduler collections) {
    List<Firing> alerts = new ArrayList<>();
    String error = space.writeError();
    if (!error.isEmpty()) {
      alerts.add(
          new Firing(
              UNWRITABLE, peer, "it gets no new pins until its file system is repaired: " + error));
    }
    int used = space.usedPercent();
    if (used >= NEARLY_FULL_PERCENT) {
      PeerSpace.Disk disk = space.disk();
      String message =
          disk != null && disk.inodesPercent() == used
              ? "% of its inodes are used; enlarge its file system, or add peers"
              : "% of its space is used; enlarge its disk or Datastore.StorageMax, or add peers";
      alerts.add(new Firing(used >= FULL_PERCENT ? FULL : NEARLY_FULL, peer, used + message));
    }
    if (collections.needsSpace(peer, NEARLY_FULL_PERCENT)) {
      long garbage =
          Math.min(100, Math.round(100.0 * collections.garbageBytes(peer) / space.capacityBytes()));
      String obstacle = garbage < GARBAGE_PERCENT ? null : obstacle(peer, collections);
      if (obstacle != null) {
        alerts.add(
            new Firing(
                GARBAGE,
                peer,
                "up to "
                    + garbage
                    + "% of its space is garbage, and scheduled garbage collection "
                    + obstacle));
      }
    }
    return alerts;
  }

  private static @Nullable String obstacle(String peer, CollectionScheduler collections) {
    if (collections.watermark() == 0) {
      return "is off; set gc.watermark, or run \"pinfold peer gc " + peer + "\"";
    }
    String suspension = collections.suspension(peer);
    if (suspension != null) {
      return "is suspended: " + suspension;
    }
    CollectionScheduler.Result last = collections.last(peer);
    return last == null || last.error().isEmpty() ? null : "did not complete: " + last.error();
  }

  static List<Firing> ofForecast(FleetSpace.@Nullable Forecast forecast, Instant now) {
    Instant full = forecast == null ? null : forecast.full();
    return full == null || full.isAfter(now.plus(NOTICE))
        ? List.of()
        : List.of(
            new Firing(
                FILLING,
                "",
                "at the current growth, all peers will be full on "
                    + LocalDate.ofInstant(full, ZoneOffset.UTC)
                    + "; add capacity"));
  }
}
