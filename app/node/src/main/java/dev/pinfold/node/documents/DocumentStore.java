package dev.pinfold.node.documents;

import dev.pinfold.base.Disk;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.documents.Database;
import dev.pinfold.node.config.BackupConfig;
import dev.pinfold.node.config.NodeConfig;
import dev.pinfold.node.config.ShardsConfig;
import dev.pinfold.node.lifecycle.Closing;
import dev.pinfold.replication.link.ClusterPort;
import dev.pinfold.shards.NodeOptions;
import dev.pinfold.shards.ShardNode;
import dev.pinfold.shards.ShardSurvivor;
import dev.pinfold.shards.Volumes;
import dev.pinfold.shards.router.Bootstrap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The documents of a server: a local database, or a sharded one of which this process is a node.
/// @param node null if the database is local
public record DocumentStore(Database database, @Nullable ShardNode node) {

  private static final Logger LOG = LoggerFactory.getLogger(DocumentStore.class);

  /// Opens the configured documents. Returns null if the server has none.
  /// @param port the port of a shard node, which the caller starts afterwards
  /// @param initial is called if this server bootstraps a shard cluster
  /// @param expiryClock see [#expiryClock]
  public static @Nullable DocumentStore open(
      NodeConfig config,
      @Nullable ClusterPort port,
      Supplier<Bootstrap> initial,
      Clock expiryClock,
      Closing closing) {
    ShardsConfig shards = config.shards();
    if (shards != null) {
      return ofShards(
          config,
          shards,
          options ->
              ShardNode.start(options, options.steering()::founders, port, initial, expiryClock),
          closing);
    }
    if (!config.mongodb().enabled()) {
      return null;
    }
    UnfinishedDocuments.requireNone(config);
    BackupConfig backup = config.backup();
    Database database =
        Database.open(
            localDirectory(config),
            config.database(),
            backup == null ? 0 : backup.journalBytes(),
            expiryClock);
    closing.add("documents", database::close);
    return new DocumentStore(database, null);
  }

  /// Starts a shard node with the given function.
  public static DocumentStore ofShards(
      NodeConfig config,
      ShardsConfig shards,
      Function<NodeOptions, ShardNode> start,
      Closing closing) {
    if (Database.isIn(localDirectory(config))) {
      LOG.warn(
          "the documents in {} are not served; run `pinfold cluster load` to load them into"
              + " the shards",
          localDirectory(config));
    }
    ShardNode node = start.apply(nodeOptions(config, shards));
    closing.add("shards", node::close);
    return new DocumentStore(node.cluster().database(), node);
  }

  /// Returns the clock for TTL indexes, by which nothing expires while there is no confirmed time.
  public static Clock expiryClock(Supplier<@Nullable Instant> confirmedTime) {
    InstantSource source = () -> Objects.requireNonNullElse(confirmedTime.get(), Instant.EPOCH);
    return source.withZone(ZoneOffset.UTC);
  }

  /// Returns the directory of the local database.
  public static Path localDirectory(NodeConfig config) {
    return config.data().resolve("documents");
  }

  /// Prepares the quorum-loss recovery of a stopped server's shard replicas. Returns null if it
  /// has none.
  /// @throws ProblemException `shards_missing`, `shards_not_configured`
  public static @Nullable ShardSurvivor survivor(NodeConfig config) {
    ShardsConfig shards = config.shards();
    if (!ShardSurvivor.isIn(shardsDirectory(config))) {
      return null;
    }
    if (shards == null) {
      throw new ProblemException(
          Problem.of(
              Problem.Kind.INVALID,
              ErrorCodes.SHARDS_NOT_CONFIGURED,
              shardsDirectory(config)
                  + " contains documents, but the configuration has no shard node: pass the"
                  + " server's own configuration, or move that directory aside"));
    }
    return new ShardSurvivor(nodeOptions(config, shards));
  }

  /// Returns the directory of the shard node.
  public static Path shardsDirectory(NodeConfig config) {
    return config.data().resolve("shards");
  }

  /// Returns the options of the server's shard node, and creates its directory.
  private static NodeOptions nodeOptions(NodeConfig config, ShardsConfig shards) {
    Path directory = shardsDirectory(config);
    try { // A server on CQL may have no data directory yet.
      Disk.makeDirectories(config.data());
      Disk.makeDirectory(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return shards.options(
        directory,
        shards.datasets().isEmpty()
            ? Volumes.in(directory.resolve("copies"))
            : ShardDatasets.of(shards.datasets()));
  }
}
