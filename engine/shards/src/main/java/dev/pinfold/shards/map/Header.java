package dev.pinfold.shards.map;

/// The cluster-wide fields of the shard map.
///
/// @param format the format version of the directory and of the shards' internal records
/// @param key the key of the slot hash, in hexadecimal
/// @param epoch the map's version, which each update increments
/// @param catalog the last epoch in which a collection was dropped or renamed, or an index changed
/// @param lastNumber the last number assigned to a replica or transfer
/// @param lastListing the last number assigned to a collection or index
public record Header(
    int format,
    String cluster,
    String key,
    long epoch,
    long catalog,
    int lastShard,
    long lastNumber,
    int lastListing) {
  /// The newest format that this version supports.
  public static final int FORMAT = 1;

  static final Header NONE = new Header(FORMAT, "", "", 0, 0, 0, 0, 0);

  @Override
  public String toString() {
    return "epoch " + epoch + " of " + cluster;
  }
}
