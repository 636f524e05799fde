package dev.pinfold.shards.map;

import dev.pinfold.documents.query.IndexDefinition;
import dev.pinfold.documents.query.IndexRule;
import dev.pinfold.documents.value.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An index in the cluster's catalog. Each shard builds it over its own documents.
///
/// @param id the index id, which is the same on all shards
/// @param lifetime the TTL in milliseconds, or null if this is not a TTL index
/// @param ready whether all shards have built it
public record Index(
    int id,
    String name,
    List<String> paths,
    boolean sparse,
    boolean unique,
    @Nullable Long lifetime,
    boolean ready) {
  /// Returns an index that is not in the catalog yet, and so has no id.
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
