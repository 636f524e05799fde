package dev.pinfold.shards.map;

import dev.pinfold.documents.storage.SlotHash;
import java.util.HexFormat;
import java.util.List;

/// The records that an epoch of the map has other than the one before it.
///
/// @param whole whether it has all records, and so follows any epoch
public record Amendment(
    boolean whole,
    Header header,
    List<Node> nodes,
    List<Shard> shards,
    List<Transfer> transfers,
    List<Listing> listings,
    Removed removed) {
  /// The records that are gone.
  public record Removed(
      List<String> nodes, List<Integer> shards, List<Long> transfers, List<Integer> listings) {
    public static final Removed NONE = new Removed(List.of(), List.of(), List.of(), List.of());
  }

  /// The first map of a cluster: one node with the directory.
  public static Amendment first(String cluster, SlotHash hash, Node node, String tier) {
    Copy copy = new Copy(1, node.name(), node.port() + 1, Copy.Role.VOTING, 0);
    return new Amendment(
        true,
        new Header(Header.FORMAT, cluster, HexFormat.of().formatHex(hash.key()), 1, 0, 0, 1, 0),
        List.of(node),
        List.of(
            new Shard(Shard.DIRECTORY, Slots.NONE, "", tier, Shard.Stage.NEW, List.of(copy), 0)),
        List.of(),
        List.of(),
        Removed.NONE);
  }
}
