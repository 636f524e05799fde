package dev.pinfold.model;

import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;

/// The aggregate status of a pin, with the values of the Pinning Service API.
public enum PinStatus {
  QUEUED(0),
  PINNING(1),
  PINNED(2),
  FAILED(3);

  /// [#values] makes a copy each time, and every pin that is read asks.
  private static final PinStatus[] ALL = values();

  private final int number;

  PinStatus(int number) {
    this.number = number;
  }

  /// What it is stored as; never reused.
  public int number() {
    return number;
  }

  /// Its name on the wire.
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// The status of that name on the wire.
  public static Optional<PinStatus> of(String word) {
    return Arrays.stream(values()).filter(status -> status.word().equals(word)).findFirst();
  }

  /// Returns the status with this stored number.
  ///
  /// @throws IllegalArgumentException if the number is unknown
  public static PinStatus of(int number) {
    for (PinStatus status : ALL) {
      if (status.number == number) {
        return status;
      }
    }
    throw new IllegalArgumentException("unknown pin status " + number);
  }

  /// The status of a pin with these placements.
  ///
  /// It is pinned once `needed` peers hold it, and stays so while one does: that others come, go or
  /// catch up is no news for owners. It has failed if fewer than are needed hold it or have yet to
  /// try: clients give up at this status, so a planned retry counts as a try.
  ///
  /// @param needed how many peers must hold it, at least 1
  /// @param before its last status
  public static PinStatus of(Collection<Placement> placements, int needed, PinStatus before) {
    int pinned = 0;
    int pinning = 0;
    int waiting = 0;
    int failed = 0;
    for (Placement placement : placements) {
      switch (placement.status()) {
        case PINNED -> pinned++;
        case PINNING -> pinning++;
        case QUEUED -> waiting++;
        case FAILED -> {
          if (placement.due() == null) {
            failed++;
          } else {
            waiting++;
          }
        }
        case UNPIN_QUEUED, UNPINNING, UNPIN_FAILED -> {}
      }
    }
    if (pinned >= needed || (pinned > 0 && before == PINNED)) {
      return PINNED;
    }
    if (failed > 0 && pinned + pinning + waiting < needed) {
      return FAILED;
    }
    return pinning + pinned > 0 ? PINNING : QUEUED;
  }
}
