package dev.pinfold.shards.map;

/// What there is once in a map.
///
/// @param format of the directory, and of what shards store beside documents
/// @param key of the slots' hash, in hexadecimal digits
/// @param epoch grows by one with each amendment
/// @param catalog the epoch at which a collection was last dropped or renamed, or its indexes
/// changed
/// @param lastNumber of copies and transfers
/// @param lastListing of collections and indexes
public record Header(
    int format,
    String cluster,
    String key,
    long epoch,
    long catalog,
    int lastShard,
    long lastNumber,
    int lastListing) {
  /// The latest that this code knows.
  public static final int FORMAT = 1;

  static final Header NONE = new Header(FORMAT, "", "", 0, 0, 0, 0, 0);

  @Override
  public String toString() {
    return "epoch " + epoch + " of " + cluster;
  }
}
