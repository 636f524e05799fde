package dev.pinfold.shards.map;

import dev.pinfold.documents.storage.SlotHash;
import java.util.HexFormat;
import java.util.List;

/// An update of the shard map: the records that differ from the previous epoch.
///
/// @param whole whether it contains all records, and so can be applied to a map of any earlier
///     epoch
public record MapUpdate(
    boolean whole,
    Header header,
    List<Node> nodes,
    List<Shard> shards,
    List<Transfer> transfers,
    List<CollectionInfo> listings,
    Removed removed) {
  /// The keys of the deleted records.
  public record Removed(
      List<String> nodes, List<Integer> shards, List<Long> transfers, List<Integer> listings) {
    public static final Removed NONE = new Removed(List.of(), List.of(), List.of(), List.of());
  }

  /// Returns this update as a node stores it.
  public MapUpdate stored() {
    return new MapUpdate(whole, header.stored(), nodes, shards, transfers, listings, removed);
  }

  /// Returns the first map of a cluster: one node, which has the directory's only replica.
  public static MapUpdate first(String cluster, SlotHash hash, Node node, String tier) {
    Copy copy = new Copy(1, node.name(), node.port(), Copy.Role.VOTING, 0);
    return new MapUpdate(
        true,
        new Header(
            Header.FORMAT, cluster, HexFormat.of().formatHex(hash.key()), 1, 0, 0, 1, 0, null),
        List.of(node),
        List.of(
            new Shard(Shard.DIRECTORY, Slots.NONE, "", tier, Shard.Stage.NEW, List.of(copy), 0)),
        List.of(),
        List.of(),
        Removed.NONE);
  }
}
