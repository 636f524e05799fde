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

  /// Returns whether servers may rely on each other to keep shards isolated.
  boolean isIsolationEnabled();

  /// Disables isolation if a node runs an earlier release. Enables it if all nodes respond, none
  /// runs an earlier release, and `ready` returns true.
  void negotiateIsolation(BooleanSupplier ready);
}
