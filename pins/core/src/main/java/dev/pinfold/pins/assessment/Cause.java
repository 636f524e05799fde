package dev.pinfold.pins.assessment;

/// The kind of a placement's error or progress report. Agents send these as text, and stores keep
/// that text, so the prefixes and suffixes are part of the agent protocol. No other class
/// interprets them.
public enum Cause {
  /// The agent has rejected a fetch that needs more than the free space.
  NO_SPACE,
  /// The content is larger than the whole disk.
  TOO_LARGE,
  /// The daemon has failed to write because its file system is full.
  DISK_FULL,
  /// The peer's disk has failed to read or write, for another reason than a lack of space.
  DISK_FAULT,
  /// The replica has a block that could not be repaired.
  DAMAGED,
  /// The content exceeds the byte quota of all its owners.
  OVER_QUOTA,
  /// The daemon lacks the root block, and has found no provider for it.
  NO_ROOT,
  /// The peer is outside the pin's storage classes. Its daemon may have an incomplete pin.
  OUTSIDE,
  /// The peer is outside the pin's storage classes, and its daemon has no pin and no complete DAG.
  OUTSIDE_AND_ABSENT,
  /// The text is empty or has no meaning for the server.
  OTHER;

  public static final String NO_SPACE_PREFIX = "not enough disk space";
  public static final String TOO_LARGE_PREFIX = NO_SPACE_PREFIX + ": the content is too large";
  public static final String OVER_QUOTA_PREFIX = "byte quota exceeded";
  public static final String OUTSIDE_PREFIX = "the peer is outside the pin's storage class";
  public static final String OUTSIDE_ERROR = OUTSIDE_PREFIX + " and does not fetch it";

  /// Classifies the text of a report or a placement.
  public static Cause of(String error) {
    if (error.startsWith(NO_SPACE_PREFIX)) {
      return error.startsWith(TOO_LARGE_PREFIX) ? TOO_LARGE : NO_SPACE;
    }
    if (error.startsWith(OUTSIDE_PREFIX)) {
      return error.endsWith(" and lacks it") ? OUTSIDE_AND_ABSENT : OUTSIDE;
    }
    if (error.startsWith(OVER_QUOTA_PREFIX)) {
      return OVER_QUOTA;
    }
    if (error.startsWith("the replica is damaged")) {
      return DAMAGED;
    }
    if (error.startsWith("the peer's disk has failed")) {
      return DISK_FAULT;
    }
    if (endsOnFullDisk(error)) {
      return DISK_FULL;
    }
    return error.startsWith("no provider found for ") ? NO_ROOT : OTHER;
  }

  /// Returns whether the daemon's last write has failed on a full disk, also during a repair.
  public static boolean endsOnFullDisk(String error) {
    return error.endsWith("no space left on device") || error.endsWith("disk quota exceeded");
  }

  /// Returns whether the peer lacks disk space for the content.
  public boolean isLackOfSpace() {
    return this == NO_SPACE || this == TOO_LARGE || this == DISK_FULL;
  }

  /// Returns whether the placement waits for its peer's disk, and so never uses up its attempts.
  public boolean awaitsDisk() {
    return isLackOfSpace() || this == DISK_FAULT;
  }

  /// Returns whether the failure lies with the peer, so that another peer can succeed at once.
  public boolean isPeerFault() {
    return awaitsDisk() || this == DAMAGED;
  }
}
