package dev.pinfold.documents.transaction;

import dev.pinfold.documents.storage.StoreOptions;
import dev.pinfold.documents.value.ValueLimits;
import java.time.Duration;

/// Limits and sizes of an engine.
///
/// @param values limits of one document
/// @param idBytesMax bytes of a document's id in UTF-8
/// @param schemaNodesMax paths of one collection
/// @param changesRetained commits that the feed retains; fewer if they take more than 256 MiB, but
///     at least 10,000, because crash recovery replays the schema counts from them
/// @param lockTimeout the longest wait for a lock, as a last resort
/// @param triesMax attempts of a transaction before it fails
/// @param store memory of the storage
public record EngineOptions(
    ValueLimits values,
    int idBytesMax,
    int schemaNodesMax,
    long changesRetained,
    Duration lockTimeout,
    int triesMax,
    StoreOptions store) {

  public static final EngineOptions DEFAULT =
      new EngineOptions(
          ValueLimits.DEFAULT,
          1 << 10,
          64 << 10,
          1_000_000,
          Duration.ofSeconds(60),
          100,
          StoreOptions.DEFAULT);

  public EngineOptions {
    if (changesRetained < 10_000) {
      throw new IllegalArgumentException("changesRetained must be at least 10,000");
    }
  }

  public EngineOptions with(StoreOptions other) {
    return new EngineOptions(
        values, idBytesMax, schemaNodesMax, changesRetained, lockTimeout, triesMax, other);
  }
}
