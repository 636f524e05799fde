package dev.pinfold.feeds.caches;

import dev.pinfold.feeds.Remote;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.CredentialsProvider;
import io.lettuce.core.MaintNotificationsConfig;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulConnection;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.cluster.api.sync.RedisClusterCommands;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.ArrayOutput;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Opens connections to one Redis server, to the primary that Sentinel names, or to a cluster. Each
/// call looks up the current primaries, so reconnecting follows a failover. A cluster is detected,
/// and needs no setting.
///
/// Used by one thread.
final class RedisConnector implements AutoCloseable {
  private static final Duration CONNECTING = Duration.ofSeconds(2);

  /// Runs every command that the scripts of the caches use. Its key expires after a second.
  private static final String PROBE =
      """
      redis.call('TIME')
      redis.call('GET', KEYS[1])
      redis.call('SET', KEYS[1], '', 'EX', 1)
      return redis.call('PUBLISH', KEYS[1], '')
      """;

  /// A connection for commands, and one for a subscription.
  record Connections(
      StatefulConnection<String, String> calls,
      RedisClusterAsyncCommands<String, String> commands,
      StatefulRedisPubSubConnection<String, String> channel) {
    void close() {
      Future<?> _ = calls.closeAsync();
      Future<?> _ = channel.closeAsync();
    }
  }

  private final Supplier<Remote> remotes;
  private final RedisAddress address;
  private final RedisClient client = RedisClient.create();
  private @Nullable RedisClusterClient cluster;

  /// Creates a connector without connecting.
  ///
  /// @param remotes supplies the address with the current password for each connection
  RedisConnector(Supplier<Remote> remotes) {
    this.remotes = remotes;
    Remote remote = remotes.get();
    this.address = RedisAddress.of(remote.url());
    ClientOptions.Builder options =
        ClientOptions.builder()
            .autoReconnect(false)
            // RedisLink replaces failed connections itself.
            .maintNotificationsConfig(MaintNotificationsConfig.disabled())
            .socketOptions(SocketOptions.builder().connectTimeout(CONNECTING).build());
    if (remote.authorities() != null) {
      options.sslOptions(SslOptions.builder().trustManager(remote.authorities().toFile()).build());
    }
    client.setOptions(options.build());
  }

  /// Connects, and verifies that the user can run the commands of the caches.
  ///
  /// @param prefix the prefix of the keys and channels that will be used
  /// @throws RedisException if that fails
  Connections connect(String prefix) {
    List<StatefulConnection<String, String>> opened = new ArrayList<>();
    try {
      Connections connections =
          cluster == null ? toServer(prefix, opened) : toCluster(cluster, prefix, opened);
      opened.clear();
      return connections;
    } finally {
      opened.forEach(StatefulConnection::close);
    }
  }

  private Connections toServer(String prefix, List<StatefulConnection<String, String>> opened) {
    RedisException failure = null;
    for (RedisURI uri : address.service() == null ? servers() : viaSentinels(address.service())) {
      StatefulRedisConnection<String, String> calls;
      try {
        calls = client.connect(uri);
      } catch (RedisException e) {
        failure = Objects.requireNonNullElse(failure, e);
        continue;
      }
      opened.add(calls);
      if (isClusterNode(calls)) {
        opened.removeLast().close();
        cluster = RedisClusterClient.create(client.getResources(), servers());
        cluster.setOptions(ClusterClientOptions.builder(client.getOptions()).build());
        return toCluster(cluster, prefix, opened);
      }
      if (address.service() == null && address.hosts().size() > 1) {
        throw new RedisConnectionException(
            "the URL has several hosts, but they are not a cluster; for Sentinel, use redis-sentinel://");
      }
      probe(calls.sync(), prefix);
      return new Connections(calls, calls.async(), client.connectPubSub(uri));
    }
    throw Objects.requireNonNull(failure);
  }

  private static Connections toCluster(
      RedisClusterClient cluster, String prefix, List<StatefulConnection<String, String>> opened) {
    cluster.refreshPartitions();
    StatefulRedisClusterConnection<String, String> calls = cluster.connect();
    opened.add(calls);
    // A command must not wait for a connection, because a slow command counts as a failure.
    for (RedisClusterNode node : calls.getPartitions()) {
      if (node.is(RedisClusterNode.NodeFlag.UPSTREAM)
          && !node.is(RedisClusterNode.NodeFlag.FAIL)
          && !node.hasNoSlots()) {
        calls.getConnection(node.getUri().getHost(), node.getUri().getPort());
      }
    }
    probe(calls.sync(), prefix);
    return new Connections(calls, calls.async(), cluster.connectPubSub());
  }

  /// Asks with `HELLO`, which needs no permission.
  private static boolean isClusterNode(StatefulRedisConnection<String, String> calls) {
    try {
      List<Object> hello =
          calls.sync().dispatch(CommandType.HELLO, new ArrayOutput<>(StringCodec.UTF8));
      return Collections.indexOfSubList(hello, List.of("mode", "cluster")) >= 0;
    } catch (RedisCommandExecutionException _) {
      // Servers before version 6.2, and some proxies, reject the command.
      return false;
    }
  }

  private static void probe(RedisClusterCommands<String, String> redis, String prefix) {
    String key = prefix + "probe";
    Long _ = redis.eval(PROBE, ScriptOutputType.INTEGER, key);
    redis.set(key, "", SetArgs.Builder.px(1_000));
    redis.getrange(key, 0, 0);
  }

  private List<RedisURI> servers() {
    return address
        .builders()
        .map(
            uri ->
                authenticated(uri).withDatabase(address.database()).withTimeout(CONNECTING).build())
        .toList();
  }

  /// Sentinels often have no users, so they are asked first with the credentials and then without.
  private List<RedisURI> viaSentinels(String service) {
    List<RedisURI> uris = new ArrayList<>();
    for (boolean authenticates :
        remotes.get().secret() == null ? List.of(false) : List.of(true, false)) {
      RedisURI.Builder uri =
          RedisURI.builder()
              .withSentinelMasterId(service)
              .withSsl(address.tls())
              .withDatabase(address.database())
              .withTimeout(CONNECTING);
      address
          .builders()
          .map(sentinel -> authenticates ? authenticated(sentinel) : sentinel)
          .forEach(sentinel -> uri.withSentinel(sentinel.withTimeout(CONNECTING).build()));
      uris.add(authenticated(uri).build());
    }
    return uris;
  }

  private RedisURI.Builder authenticated(RedisURI.Builder uri) {
    return remotes.get().secret() == null
        ? uri
        : uri.withAuthentication(
            CredentialsProvider.from(
                () -> RedisCredentials.just(remotes.get().user(), remotes.get().secret())));
  }

  /// Returns the message of a failure's root cause.
  static String reason(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null
        ? Objects.requireNonNullElse(failure.getMessage(), failure.toString())
        : reason(cause);
  }

  @Override
  public void close() {
    if (cluster != null) {
      cluster.shutdown();
    }
    client.shutdown();
  }
}
