package dev.pinfold.pins.reconcile;

/// The limits on the copies that the reconciler starts.
///
/// @param transfers the maximum number of copies in flight to one peer
/// @param bytes the maximum size of those copies; a larger pin is copied alone
/// @param suspendPercent reallocation is suspended while more than this share of the peers is down
public record RepairLimits(int transfers, long bytes, int suspendPercent) {

  public static final RepairLimits DEFAULT = new RepairLimits(128, 4L << 30, 25);
}
