package dev.pinfold.node.feeds;

import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.analytics.ClickHouseSink;
import dev.pinfold.feeds.analytics.ParquetFiles;
import dev.pinfold.feeds.analytics.ParquetSink;
import dev.pinfold.feeds.carrier.FeedPlan;
import dev.pinfold.feeds.databases.MongoSink;
import dev.pinfold.feeds.databases.Neo4jSink;
import dev.pinfold.feeds.databases.PostgresSink;
import dev.pinfold.feeds.search.AlgoliaSink;
import dev.pinfold.feeds.search.OpenSearchSink;
import dev.pinfold.node.config.FeedConfig;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Objects;

/// Creates the sink of a configured feed.
public final class Sinks {
  private Sinks() {}

  /// Creates a sink without connecting to it.
  /// @param scratch a directory dedicated to the feed
  public static Sink of(FeedConfig config, Path scratch, Clock clock) {
    Row.Kind kind = config.collection() == null ? Row.Kind.PINS : Row.Kind.DOCUMENTS;
    String name = config.there();
    return switch (config.to()) {
      case OPENSEARCH, ELASTICSEARCH -> new OpenSearchSink(remote(config), name, kind);
      case ALGOLIA ->
          new AlgoliaSink(
              Objects.requireNonNull(config.user()),
              Objects.requireNonNull(config.secret()).text(),
              config.url().isEmpty() ? null : URI.create(config.url()),
              name,
              kind);
      case CLICKHOUSE -> new ClickHouseSink(remote(config), name, kind);
      case PARQUET -> new ParquetSink(files(config), kind, scratch, clock);
      case POSTGRESQL -> new PostgresSink(remote(config), name, kind);
      case MONGODB -> new MongoSink(remote(config), name, kind);
      case NEO4J -> new Neo4jSink(remote(config), name);
    };
  }

  private static Remote remote(FeedConfig config) {
    return new Remote(
        URI.create(config.url()),
        config.user(),
        config.secret() == null ? null : config.secret().text(),
        config.authorities());
  }

  /// Opens the files of a Parquet feed. The caller must close their target.
  public static ParquetFiles files(FeedConfig config) {
    return new ParquetFiles(
        config.bucket() == null
            ? new DirectoryTarget(Path.of(config.url()))
            : new S3Target(config.bucket()),
        config.there());
  }

  public static FeedPlan plan(FeedConfig config, Sink sink) {
    return new FeedPlan(
        config.name(),
        config.place(),
        sink.pace().every(config.heartbeat()),
        config.checkEvery(),
        config.alertAfter(),
        false);
  }
}
