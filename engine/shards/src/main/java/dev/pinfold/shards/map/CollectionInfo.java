package dev.pinfold.shards.map;

import dev.pinfold.documents.query.IndexDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A collection in the cluster's catalog.
///
/// @param number the id by which shards know the collection; never reused
public record CollectionInfo(int number, String name, List<Index> indexes) {
  public CollectionInfo {
    indexes = List.copyOf(indexes);
  }

  /// Returns the index with this name, ready or not, or null if it does not exist.
  public @Nullable Index index(String wanted) {
    return indexes.stream().filter(index -> index.name().equals(wanted)).findFirst().orElse(null);
  }

  /// Returns the indexes that all shards have built.
  public List<IndexDefinition> ready() {
    return indexes.stream().filter(Index::ready).map(Index::definition).toList();
  }

  /// Returns the name of a collection in a shard's database.
  public static String stored(int number) {
    return "<" + number + ">";
  }

  /// Returns the collection number in a stored name, or 0 for a shard's internal collection.
  public static int numberOf(String stored) {
    return stored.startsWith("<") ? Integer.parseInt(stored, 1, stored.length() - 1, 10) : 0;
  }
}
