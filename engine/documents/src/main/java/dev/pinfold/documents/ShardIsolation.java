package dev.pinfold.documents;

import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The operations with which a server keeps a request within one hash tag independent of all other
/// shards. A sharded [Database] implements this internal interface.
public interface ShardIsolation {
  /// A copy of a small collection, stored in the shard directory.
  ///
  /// @param version the caller's version of the collection, or empty if it does not exist
  /// @param documents the JSON by id, or null if the caller already has this version
  record Mirror(String version, @Nullable Map<String, byte[]> documents) {}

  /// Returns a read view that needs only the shard of a hash tag, until it reads anything else. It
  /// then moves to a new snapshot of all shards, provided that its earlier reads give the same
  /// results there. Otherwise the read fails with `transaction_restarted`.
  ///
  /// @param restarted runs before that failure
  ReadView tagView(String tag, Runnable restarted);

  /// Returns this database with a timeout for unavailable shards of less than a second.
  Database withShortTimeout();

  /// Returns whether this process has recently found a shard without a leader.
  boolean hasLeaderlessShard();

  /// Brings the mirror of a collection up to date. Needs all shards if it is out of date.
  ///
  /// @param version reads a value that changes with every change of the collection
  void updateMirror(String collection, Supplier<String> version);

  /// Reads the mirror of a collection.
  ///
  /// @param known the version that the caller has, or null
  /// @throws dev.pinfold.base.ProblemException `shard_unavailable` if no usable mirror exists
  Mirror readMirror(String collection, @Nullable String known);

  /// Returns whether isolation is enabled. It is not while the stored data has receipts of a
  /// release before 1.0.0, which are not on the shard of their hash tag.
  boolean isIsolationEnabled();

  /// Enables isolation permanently if `ready` returns true.
  void enableIsolation(BooleanSupplier ready);
}
