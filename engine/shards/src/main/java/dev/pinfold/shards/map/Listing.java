package dev.pinfold.shards.map;

import dev.pinfold.documents.query.IndexDefinition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A collection.
///
/// @param number by which shards know it; never given again
public record Listing(int number, String name, List<Index> indexes) {
  public Listing {
    indexes = List.copyOf(indexes);
  }

  /// Its index of a name, ready or not; null if it has none.
  public @Nullable Index index(String wanted) {
    return indexes.stream().filter(index -> index.name().equals(wanted)).findFirst().orElse(null);
  }

  /// The indexes that all shards have.
  public List<IndexDefinition> ready() {
    return indexes.stream().filter(Index::ready).map(Index::definition).toList();
  }

  /// The name of a collection in the database of a shard.
  public static String stored(int number) {
    return "<" + number + ">";
  }

  /// The number in such a name; 0 if it is one of the shard's own.
  public static int numberOf(String stored) {
    return stored.startsWith("<") ? Integer.parseInt(stored, 1, stored.length() - 1, 10) : 0;
  }
}
