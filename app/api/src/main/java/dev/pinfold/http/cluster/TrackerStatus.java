package dev.pinfold.http.cluster;

import dev.pinfold.model.Pin;
import dev.pinfold.model.PinType;
import dev.pinfold.model.Placement;
import dev.pinfold.model.PlacementStatus;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// IPFS Cluster's statuses of a pin on a peer.
enum TrackerStatus {
  CLUSTER_ERROR,
  PIN_ERROR,
  UNPIN_ERROR,
  PINNED,
  PINNING,
  UNPINNING,
  UNPINNED,
  REMOTE,
  PIN_QUEUED,
  UNPIN_QUEUED,
  SHARDED,
  UNEXPECTEDLY_UNPINNED;

  /// Statuses that only a placement has.
  static final Set<TrackerStatus> OF_PLACEMENTS =
      EnumSet.complementOf(EnumSet.of(UNPINNED, REMOTE, SHARDED, UNEXPECTEDLY_UNPINNED));

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the status on an available peer.
  static TrackerStatus of(@Nullable Pin pin, @Nullable Placement placement) {
    if (placement != null) {
      return of(placement.status());
    }
    if (pin == null || pin.isReleased()) {
      return UNPINNED;
    }
    return pin.spec().type() == PinType.META ? SHARDED : REMOTE;
  }

  private static TrackerStatus of(PlacementStatus status) {
    return switch (status) {
      case QUEUED -> PIN_QUEUED;
      case PINNING -> PINNING;
      case PINNED -> PINNED;
      case FAILED -> PIN_ERROR;
      case UNPIN_QUEUED -> UNPIN_QUEUED;
      case UNPINNING -> UNPINNING;
      case UNPIN_FAILED -> UNPIN_ERROR;
    };
  }

  /// The statuses in a comma-separated filter; unknown words are ignored, as in the cluster. Empty
  /// if there is no filter.
  ///
  /// @return null if all words are unknown
  static @Nullable Set<TrackerStatus> filter(String text) {
    Set<TrackerStatus> statuses = EnumSet.noneOf(TrackerStatus.class);
    if (text.isEmpty()) {
      return statuses;
    }
    for (String part : text.replace(" ", "").split(",", -1)) {
      switch (part) {
        case "error" -> statuses.addAll(EnumSet.of(CLUSTER_ERROR, PIN_ERROR, UNPIN_ERROR));
        case "queued" -> statuses.addAll(EnumSet.of(PIN_QUEUED, UNPIN_QUEUED));
        default -> {
          for (TrackerStatus status : values()) {
            if (status.word().equals(part)) {
              statuses.add(status);
            }
          }
        }
      }
    }
    return statuses.isEmpty() ? null : statuses;
  }

  /// Returns the placement statuses that correspond to these statuses.
  static Set<PlacementStatus> placements(Set<TrackerStatus> statuses) {
    Set<PlacementStatus> placements = EnumSet.noneOf(PlacementStatus.class);
    for (PlacementStatus status : PlacementStatus.values()) {
      if (statuses.contains(of(status))) {
        placements.add(status);
      }
    }
    return placements;
  }
}
