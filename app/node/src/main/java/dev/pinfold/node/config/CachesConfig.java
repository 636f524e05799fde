package dev.pinfold.node.config;

import dev.pinfold.feeds.Remote;
import dev.pinfold.feeds.caches.RedisAddress;
import dev.pinfold.node.config.value.SecretFile;
import dev.pinfold.node.config.value.SecretFiles;
import dev.pinfold.node.config.value.Setting;
import dev.pinfold.node.config.value.StoreKind;
import dev.pinfold.node.config.value.UnsuitableValueException;
import dev.pinfold.node.config.value.ValueType;
import dev.pinfold.node.config.value.ValueTypes;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The configuration of the shared Redis cache and of an HTTP cache in front of the server.
/// @param redis the address with the current password; null if Redis is not used
/// @param sharedFor how long an HTTP cache may serve a response; zero disables HTTP caching
/// @param purge the purge endpoint with the current key; null disables purging
/// @param gatewayPurge the purge endpoint of the gateway's cache; null disables purging
/// @param purgesPerHour the most keys to purge in an hour; 0 for no limit
public record CachesConfig(
    @Nullable Supplier<Remote> redis,
    Duration sharedFor,
    @Nullable Supplier<Remote> purge,
    @Nullable Supplier<Remote> gatewayPurge,
    long purgesPerHour) {
  private static final Setting<@Nullable URI> REDIS =
      unset(
          "redis.url",
          ValueTypes.scalar(
              "a Redis URL",
              "redis://HOST:PORT, redis-sentinel://HOST:PORT#NAME; rediss for TLS",
              (text, _) -> address(text)),
          "URL of the Redis server, cluster or Sentinels. Separate several hosts with commas. null disables Redis.");
  private static final Setting<@Nullable String> USER =
      unset("redis.user", ValueTypes.tag(), "Redis user name. null uses the default user.");
  private static final Setting<@Nullable Path> PASSWORD =
      unset("redis.secret-file", ValueTypes.file(), "File with the Redis password.");
  private static final Setting<@Nullable Path> AUTHORITIES =
      unset(
          "redis.ca-file",
          ValueTypes.file(),
          "PEM file with the CA certificates for verifying Redis. null uses the JVM's trust"
              + " store.");

  private static final Setting<Duration> SHARED_FOR =
      new Setting<>(
          "http-cache.shared-for",
          ValueTypes.duration(Duration.ZERO, Duration.ofHours(1)),
          "0s",
          "How long the HTTP cache may serve pin reads without asking the server (TTL), in"
              + " whole seconds. Use this only with a cache that keys responses by the"
              + " Authorization header: see docs/operations/caching.md.");

  private static final Setting<@Nullable URI> PURGE =
      unset(
          "http-cache.purge-url",
          ValueTypes.httpUri(),
          "URL that receives a POST with the cache tags of changed data. null disables"
              + " purging.");
  private static final Setting<@Nullable URI> GATEWAY_PURGE =
      unset(
          "http-cache.gateway-purge-url",
          ValueTypes.httpUri(),
          "URL that receives a POST with the cache tags of content that the gateway no longer serves."
              + " Set it on every server if an HTTP cache is in front of the gateway.");
  private static final Setting<@Nullable Path> PURGE_KEY =
      unset(
          "http-cache.purge-secret-file",
          ValueTypes.file(),
          "File with the API key for purge requests.");
  private static final Setting<Long> PURGE_RATE =
      new Setting<>(
          "http-cache.purges-per-hour",
          ValueTypes.number(0, 1_000_000_000),
          "0",
          "Maximum number of keys that this server purges in an hour. Beyond that rate, one purge"
              + " of all responses replaces the waiting keys. 0 disables the limit.");

  static final List<Setting<?>> ALL =
      List.of(
          REDIS,
          USER,
          PASSWORD,
          AUTHORITIES,
          SHARED_FOR,
          PURGE,
          GATEWAY_PURGE,
          PURGE_KEY,
          PURGE_RATE);

  private static <T> Setting<@Nullable T> unset(String path, ValueType<T> type, String about) {
    return new Setting<>(path, ValueTypes.protecting(type), "null", about);
  }

  private static @Nullable URI address(String text) {
    if (text.contains("@")) {
      throw new UnsuitableValueException("must not contain credentials; use redis.secret-file");
    }
    return RedisAddress.parse(text) == null ? null : URI.create(text);
  }

  static CachesConfig read(ConfigReader reader, StoreKind store) {
    URI redis = reader.get(REDIS);
    String user = reader.get(USER);
    SecretFile password =
        reader.load(PASSWORD, file -> new SecretFile(file, SecretFiles::password));
    Path authorities = reader.get(AUTHORITIES);
    Duration sharedFor = reader.get(SHARED_FOR).truncatedTo(ChronoUnit.SECONDS);
    URI purge = reader.get(PURGE);
    URI gatewayPurge = reader.get(GATEWAY_PURGE);
    long purgesPerHour = reader.get(PURGE_RATE);
    SecretFile key = reader.load(PURGE_KEY, file -> new SecretFile(file, SecretFiles::token));
    needs(
        reader,
        REDIS,
        store == StoreKind.CQL,
        "store: cql, the only store that several active servers share");
    needs(reader, USER, password != null, PASSWORD.path());
    needs(reader, PASSWORD, redis != null, REDIS.path());
    needs(
        reader,
        AUTHORITIES,
        redis != null && redis.getScheme().startsWith("rediss"),
        "a rediss:// URL");
    needs(reader, PURGE, !sharedFor.isZero(), SHARED_FOR.path());
    String keyFile = "its credentials to be in " + PURGE_KEY.path() + ", not in the URL";
    needs(reader, PURGE, purge == null || purge.getUserInfo() == null, keyFile);
    needs(
        reader, GATEWAY_PURGE, gatewayPurge == null || gatewayPurge.getUserInfo() == null, keyFile);
    for (Setting<?> dependent : List.of(PURGE_KEY, PURGE_RATE)) {
      needs(
          reader,
          dependent,
          purge != null || gatewayPurge != null,
          PURGE.path() + " or " + GATEWAY_PURGE.path());
    }
    return new CachesConfig(
        redis == null ? null : () -> new Remote(redis, user, text(password), authorities),
        sharedFor,
        purge == null ? null : () -> new Remote(purge, null, text(key), null),
        gatewayPurge == null ? null : () -> new Remote(gatewayPurge, null, text(key), null),
        purgesPerHour);
  }

  private static @Nullable String text(@Nullable SecretFile secret) {
    return secret == null ? null : secret.text();
  }

  private static void needs(ConfigReader reader, Setting<?> key, boolean has, String what) {
    if (!has && reader.given().containsKey(key.path())) {
      reader.wrong(key, "requires " + what, "");
    }
  }
}
