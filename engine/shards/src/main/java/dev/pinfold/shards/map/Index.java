package dev.pinfold.shards.map;

import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An index of a collection, which each shard has over its documents.
///
/// @param id the same on all shards
/// @param lifetime in milliseconds; null if documents do not end by it
/// @param ready whether all shards have it
public record Index(
    int id,
    String name,
    List<String> paths,
    boolean sparse,
    boolean unique,
    @Nullable Long lifetime,
    boolean ready) {
  /// One that is not in the directory yet.
  public static Index of(IndexDefinition wanted, IndexRule rule) {
    return new Index(
        0,
        wanted.name(),
        wanted.paths().stream().map(Path::toString).toList(),
        wanted.sparse(),
        rule.unique(),
        rule.lifetime() == null ? null : rule.lifetime().toMillis(),
        false);
  }

  public IndexDefinition definition() {
    return new IndexDefinition(id, name, paths.stream().map(Path::parse).toList(), sparse);
  }

  public IndexRule rule() {
    return new IndexRule(unique, lifetime == null ? null : Duration.ofMillis(lifetime));
  }

  Index with(int given, boolean isReady) {
    return new Index(given, name, paths, sparse, unique, lifetime, isReady);
  }
}
