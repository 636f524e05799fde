package dev.pinfold.shards.map;

import org.jspecify.annotations.Nullable;

/// The cluster-wide fields of the shard map.
///
/// @param format the format version of the directory and of the shards' internal records
/// @param key the key of the slot hash, in hexadecimal
/// @param epoch the map's version, which each update increments
/// @param catalog the last epoch in which a collection was dropped or renamed, or an index changed
/// @param lastNumber the last number assigned to a replica or transfer
/// @param lastListing the last number assigned to a collection or index
/// @param regions the homes and shares, or null if there are none
public record Header(
    int format,
    String cluster,
    String key,
    long epoch,
    long catalog,
    int lastShard,
    long lastNumber,
    int lastListing,
    @Nullable Regions regions) {
  /// The format of every map that is sent, and of a stored map without homes and shares.
  public static final int FORMAT = 1;

  /// The format of a stored map with homes or shares. Releases before 1.0.0 reject it, because
  /// their planners would ignore them. Clients do not plan, so they still receive [#FORMAT].
  static final int FORMAT_WITH_REGIONS = 2;

  static final Header NONE = new Header(FORMAT, "", "", 0, 0, 0, 0, 0, null);

  /// Returns this header as a node stores it.
  public Header stored() {
    return inFormat(regions == null ? FORMAT : FORMAT_WITH_REGIONS);
  }

  Header inFormat(int other) {
    return new Header(
        other, cluster, key, epoch, catalog, lastShard, lastNumber, lastListing, regions);
  }

  @Override
  public String toString() {
    return "epoch " + epoch + " of " + cluster;
  }
}
