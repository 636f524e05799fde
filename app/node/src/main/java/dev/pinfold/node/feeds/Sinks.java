package dev.pinfold.node.feeds;

import dev.pinfold.backup.targets.AwsCredentialSource;
import dev.pinfold.backup.targets.Bucket;
import dev.pinfold.backup.targets.DirectoryTarget;
import dev.pinfold.backup.targets.S3Target;
import dev.pinfold.base.ErrorCodes;
import dev.pinfold.base.Problem;
import dev.pinfold.base.ProblemException;
import dev.pinfold.feeds.HttpLink;
import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.Row;
import dev.pinfold.feeds.Sink;
import dev.pinfold.feeds.analytics.ClickHouseSink;
import dev.pinfold.feeds.analytics.Drivers;
import dev.pinfold.feeds.analytics.ParquetFiles;
import dev.pinfold.feeds.analytics.ParquetSink;
import dev.pinfold.feeds.analytics.Warehouse;
import dev.pinfold.feeds.analytics.WarehouseSink;
import dev.pinfold.feeds.carrier.FeedPlan;
import dev.pinfold.feeds.databases.DocumentTable;
import dev.pinfold.feeds.databases.GraphMapping;
import dev.pinfold.feeds.databases.MongoSink;
import dev.pinfold.feeds.databases.Neo4jSink;
import dev.pinfold.feeds.databases.PostgresSink;
import dev.pinfold.feeds.search.AlgoliaSink;
import dev.pinfold.feeds.search.OpenSearchSink;
import dev.pinfold.node.config.FeedConfig;
import dev.pinfold.node.config.SinkKind;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the sink of a configured feed.
public final class Sinks {
  private static final Logger LOG = LoggerFactory.getLogger(Sinks.class);
  private static final Duration BIGQUERY_HEARTBEAT_MIN = Duration.ofMinutes(2);

  private Sinks() {}

  /// Creates a sink without connecting to it.
  /// @param scratch a directory dedicated to the feed
  public static Sink of(FeedConfig config, Path scratch, Clock clock) {
    Row.Kind kind = config.collection() == null ? Row.Kind.PINS : Row.Kind.DOCUMENTS;
    String name = config.there();
    Supplier<Remote> remotes = () -> remote(config);
    return switch (config.to()) {
      case OPENSEARCH, ELASTICSEARCH ->
          new OpenSearchSink(new HttpLink(remote(config), authorizer(config)), name, kind);
      case ALGOLIA ->
          ReconnectingSink.of(
              remotes,
              remote ->
                  new AlgoliaSink(
                      Objects.requireNonNull(remote.user()),
                      Objects.requireNonNull(remote.secret()),
                      config.url().isEmpty() ? null : remote.url(),
                      name,
                      kind));
      case CLICKHOUSE ->
          ReconnectingSink.of(remotes, remote -> new ClickHouseSink(remote, name, kind));
      case PARQUET -> new ParquetSink(files(config), kind, scratch, clock);
      case POSTGRESQL ->
          ReconnectingSink.of(
              remotes,
              remote ->
                  new PostgresSink(
                      remote,
                      name,
                      kind,
                      new DocumentTable(config.fields(), config.partitionKey())));
      case MONGODB -> ReconnectingSink.of(remotes, remote -> new MongoSink(remote, name, kind));
      case NEO4J -> {
        GraphMapping graph = config.graph();
        yield ReconnectingSink.of(
            remotes,
            remote ->
                graph == null
                    ? new Neo4jSink(remote, name)
                    : new Neo4jSink(remote, name, graph, config.fields()));
      }
      case BIGQUERY, SNOWFLAKE -> {
        Warehouse.Driver driver = Drivers.installed(config.to().word());
        yield new WarehouseSink(
            () -> driver.connect(remote(config), kind, config.defaultCredentials()),
            name,
            kind,
            scratch);
      }
    };
  }

  static HttpLink.Authorizer authorizer(FeedConfig config) {
    FeedConfig.Signing signing = config.signing();
    if (signing != null && config.url().contains(".aoss.")) {
      throw new ProblemException(
          Problem.of(
                  Problem.Kind.INVALID,
                  ErrorCodes.INVALID_CONFIGURATION,
                  "Amazon OpenSearch Serverless is not supported, because it has no refresh API;"
                      + " use an OpenSearch Service domain")
              .with("feed", config.name()));
    }
    return signing == null
        ? HttpLink.Authorizer.of(() -> remote(config))
        : new SigV4Authorizer(awsCredentials(config, signing.credentials()), signing.region());
  }

  private static AwsCredentialSource awsCredentials(FeedConfig config, @Nullable Path file) {
    return config.defaultCredentials()
        ? AwsCredentialSource.defaultChain()
        : AwsCredentialSource.of(file);
  }

  /// Returns the sink's address with its current secret.
  static Remote remote(FeedConfig config) {
    return new Remote(
        URI.create(config.url()),
        config.user(),
        config.secret() == null ? null : config.secret().text(),
        config.authorities());
  }

  /// Opens the files of a Parquet feed. The caller must close their target.
  public static ParquetFiles files(FeedConfig config) {
    Bucket bucket = config.bucket();
    return new ParquetFiles(
        bucket == null
            ? new DirectoryTarget(Path.of(config.url()))
            : new S3Target(bucket, awsCredentials(config, bucket.credentials())),
        config.there());
  }

  /// Describes a setting that can exhaust a quota of the sink, if there is one.
  static Optional<String> quotaWarning(FeedConfig config) {
    return Optional.ofNullable(config.heartbeat())
        .filter(
            heartbeat ->
                config.to() == SinkKind.BIGQUERY && heartbeat.compareTo(BIGQUERY_HEARTBEAT_MIN) < 0)
        .map(
            _ ->
                "feeds."
                    + config.name()
                    + ".heartbeat is below 2m, which can exceed BigQuery's 1,500 loads per day");
  }

  public static FeedPlan plan(FeedConfig config, Sink sink) {
    quotaWarning(config).ifPresent(LOG::warn);
    return new FeedPlan(
        config.name(),
        config.place(),
        sink.pace().every(config.heartbeat()),
        config.checkEvery(),
        config.alertAfter(),
        false);
  }
}
